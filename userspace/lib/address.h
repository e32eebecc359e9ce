/* SPDX-License-Identifier: GPL-2.0 */
/* Addresses of members. */
#ifndef RAFTBLK_ADDRESS_H
#define RAFTBLK_ADDRESS_H

#include <json-c/json.h>

#include "../../kernel/core/format/config.h"

/* Parse ADDR, ADDR:PORT or [ADDR6]:PORT; numbers only, no names.  Return NULL, or what is wrong. */
const char *address_parse(const char *text, struct raftblk_addr *addr);

/* The same, but names are allowed as well; takes their address of @family (4 or 6). */
const char *address_find(const char *text, u8 family, struct raftblk_addr *addr);

/* @buf: ADDRESS_TEXT bytes; returns it */
#define ADDRESS_TEXT	64
char *address_format(const struct raftblk_addr *addr, char *buf);

/*
 * Can this machine listen on the address?  Return 0 or -errno.  -EADDRNOTAVAIL: it is not its
 * address; -EXDEV: it is in a VRF.
 */
int address_is_local(const struct raftblk_addr *addr);

#define ADDRESS_HOST	64

/*
 * Write the name of the machine with this address, according to @hosts, a file like /etc/hosts;
 * if it is not there, the address without the port.  Return false in that case.
 */
bool address_host(const struct raftblk_addr *addr, const char *hosts, char *buf);

/* Read a member's "address" in JSON.  Return 0 or -1. */
int address_from_json(struct json_object *j, struct raftblk_addr *addr);

/* Can only this machine reach it? */
bool address_is_loopback(const struct raftblk_addr *addr);

#endif /* RAFTBLK_ADDRESS_H */
