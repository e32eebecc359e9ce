/* SPDX-License-Identifier: GPL-2.0 */
/* What the files of toolunit share. */
#ifndef RAFTBLK_TOOL_UNIT_H
#define RAFTBLK_TOOL_UNIT_H

#include <stdbool.h>

/* Print the result of a test. */
void check(bool good, const char *what);

/* backup.c */
void test_backup_rules(void);

/* catalog.c */
void test_catalog(void);

/* disk.c */
void test_raid(const char *path);
void test_log_without_memory(void);
void test_grown(void);

/* lvm_report.c */
void test_lvm_report(void);

/* founder.c */
void test_founder(void);

/* retention.c */
void test_retention(void);

/* room.c */
void test_room(void);

/* snapshot.c */
void test_snapshot(void);

/* layout.c */
void test_layout(void);

/* lib.c */
void test_token(void);
void test_address(void);
void test_size(void);
void test_signals(void);

/* lvm.c */
void test_lvm_area(const char *path);

/* module.c */
void test_decode(const char *path);
void test_malformed(void);
void test_version(void);
void test_first_module(void);

/* catchup.c */
void test_waiting(void);
void test_catchup(void);

/* service.c */
void test_service_idle(void);
void test_service_lost(void);
void test_service_late(void);
void test_service_once(void);
void test_service_pause(void);
bool jobs_never_wait(void);

/* cluster.c */
void test_is_up(void);
void test_verify_signals(void);

/* warden.c */
int run_warden(const char *ms, char *const argv[]);

/* news.c */
void test_news(void);

/* placement.c */
void test_placement(void);

/* plan.c */
void test_plan(void);

/* report.c */
void test_report(void);
int show_pool(const char *how);

/* copy.c */
void test_copy(void);

/* fate.c */
void test_fate(void);

/* show.c */
int show_mount(const char *path);
int show_mounts(const char *path);
int show_boot(const char *path);
int show_fails(const char *volume, const char *unit);
int learn_names(const char *path, char **hosts);
int show_node(const char *path, const char *kinds, const char *text);
int show(const char *how, const char *path);
int judge(const char *path, const char *without, bool replaced);

#endif /* RAFTBLK_TOOL_UNIT_H */
