// SPDX-License-Identifier: GPL-2.0
/* The decoder of netlink messages, also against rubbish; modules of other versions. */
#include <errno.h>
#include <linux/genetlink.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../../../kernel/version.h"
#include "../../../userspace/lib/address.h"
#include "../../../userspace/lib/json.h"
#include "../../../userspace/module/first_module.h"
#include "../../../userspace/module/message.h"
#include "../../../userspace/module/volume.h"
#include "../../../userspace/view/status.h"
#include "unit.h"

static void put_member(struct nlmsghdr *nlh, u32 id, bool self)
{
	struct nlattr *m = mnl_attr_nest_start(nlh, RAFTBLK_A_VOLUME_MEMBER), *nest;
	struct raftblk_addr addr;
	u8 uuid[16] = { 1, 2, 3 };

	address_parse(id == 1 ? "10.0.0.1" : "[fd00::2]:99", &addr);
	mnl_attr_put_u32(nlh, RAFTBLK_A_MEMBER_ID, id);
	mnl_attr_put_u32(nlh, RAFTBLK_A_MEMBER_FLAGS,
			 self ? RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW : RAFTBLK_MEMBER_PROMOTE);
	nest = mnl_attr_nest_start(nlh, RAFTBLK_A_MEMBER_ADDRESS);
	mnl_attr_put(nlh, RAFTBLK_A_ADDRESS_IP, addr.family == 4 ? 4 : 16, addr.ip);
	mnl_attr_put_u16(nlh, RAFTBLK_A_ADDRESS_PORT, addr.port);
	mnl_attr_nest_end(nlh, nest);
	mnl_attr_put(nlh, RAFTBLK_A_MEMBER_INCARNATION, sizeof(uuid), uuid);
	mnl_attr_put_u8(nlh, RAFTBLK_A_MEMBER_SELF, self);
	if (!self) {
		mnl_attr_put_u32(nlh, RAFTBLK_A_MEMBER_PROGRESS, RAFTBLK_PROGRESS_STREAM);
		mnl_attr_put_u64(nlh, RAFTBLK_A_MEMBER_LAG, 3);
		mnl_attr_put_u64(nlh, RAFTBLK_A_MEMBER_LAG_TIME, 12345);
		mnl_attr_put_u32(nlh, RAFTBLK_A_MEMBER_LAST_ERROR, (u32)-111);
		mnl_attr_put_u8(nlh, RAFTBLK_A_MEMBER_INCOMPLETE, 1);
	}
	mnl_attr_nest_end(nlh, m);
}

/* Every attribute of a state, by its type in the table. */
static void put_any(struct nlmsghdr *nlh, const struct spec_set *set)
{
	static const u8 bytes[64] = { 0xab };

	for (const struct spec_attr *a = set->attrs; a < set->attrs + set->nr; a++) {
		u16 i = a->number;

		switch (a->type) {
		case SPEC_BOOL:
		case SPEC_U8:
			mnl_attr_put_u8(nlh, i, 1);
			break;
		case SPEC_U16:
			mnl_attr_put_u16(nlh, i, 7);
			break;
		case SPEC_U32:
		case SPEC_S32:
			mnl_attr_put_u32(nlh, i, a->values ? min(a->values->nr - 1, 3U) : 7);
			break;
		case SPEC_U64:
		case SPEC_S64:
			mnl_attr_put_u64(nlh, i, 1ULL << 53);
			break;
		case SPEC_STRING:
			mnl_attr_put_strz(nlh, i, "vol0");
			break;
		case SPEC_BINARY:
			if (a->hint != SPEC_HINT_HEX)
				mnl_attr_put(nlh, i, a->min_len, bytes);
			break;
		case SPEC_NEST:
			if (!a->multi) {
				struct nlattr *nest = mnl_attr_nest_start(nlh, i);

				put_any(nlh, a->nested);
				mnl_attr_nest_end(nlh, nest);
			}
			break;
		default:
			break;
		}
	}
}

void test_decode(const char *path)
{
	static char buf[65536];
	struct nlmsghdr *nlh = mnl_nlmsg_put_header(buf);
	const void *attrs = mnl_nlmsg_get_payload(nlh);
	struct nl_volume *vol __put = spec_new(&spec_set_volume);
	struct raftblk_addr addr;
	struct json_object *all;
	struct nl_member *m;

	put_any(nlh, &spec_set_volume);
	put_member(nlh, 1, true);
	put_member(nlh, 2, false);
	mnl_attr_put_u32(nlh, 4000, 1);		/* of a newer module */
	check(nl_decode(vol, &spec_set_volume, attrs, mnl_nlmsg_get_payload_len(nlh)),
	      "a state is decoded");
	/* asked, never answered */
	vol->has.device_number = vol->has.log_device_number = vol->has.rewrite = 0;
	check(list_count(vol->members) == 2, "with both members");
	check(vol->role == RAFTBLK_ROLE_LEADER && vol->term == 1ULL << 53,
	      "with enums and large numbers");
	m = member_find(vol, 2);
	check(m == vol->members->head.next && m->flags == RAFTBLK_MEMBER_PROMOTE &&
	      !address_from_module(&m->address, &addr) && addr.family == 6 && addr.port == 99,
	      "a member comes back as it was");
	check(member_self(vol) == vol->members, "this machine's is found");
	check(m->last_error == -111, "errors are negative");
	check(vol->catchup.source == 7 && vol->catchup.total == 1ULL << 53,
	      "with what is inside a nest");
	check(m->incomplete, "and who is catching up");
	check(!m->has.runs_at && !m->runs_at.ip[0], "an absent nest is empty");
	check(vol->has.features && !vol->features, "flags of a newer module are left out");
	all = status_json(vol);
	json_object_to_file_ext(path, all, JSON_C_TO_STRING_PRETTY);
	json_object_put(all);
}

static bool one_attr(const struct spec_set *set, u16 type, const void *data, u16 len)
{
	void *obj __put = spec_new(set);
	char buf[256];
	struct nlmsghdr *nlh = mnl_nlmsg_put_header(buf);

	mnl_attr_put(nlh, type, len, data);
	return nl_decode(obj, set, mnl_nlmsg_get_payload(nlh), mnl_nlmsg_get_payload_len(nlh));
}

void test_malformed(void)
{
	u8 data[64] = { 0 };
	bool refused = !one_attr(&spec_set_volume, RAFTBLK_A_VOLUME_TERM, data, 4) &&
		       !one_attr(&spec_set_volume, RAFTBLK_A_VOLUME_MINOR, data, 8) &&
		       !one_attr(&spec_set_volume, RAFTBLK_A_VOLUME_UUID, data, 15) &&
		       !one_attr(&spec_set_volume, RAFTBLK_A_VOLUME_UUID, data, 17) &&
		       !one_attr(&spec_set_address, RAFTBLK_A_ADDRESS_IP, data, 5) &&
		       !one_attr(&spec_set_volume, RAFTBLK_A_VOLUME_QUORUM, data, 0);

	check(refused, "attributes of wrong length are refused");
	srand(1);
	for (int i = 0; i < 200000; i++) {
		union {
			u8 b[128];
			u64 align;
		} u;
		struct nl_volume *vol __put = spec_new(&spec_set_volume);
		size_t len = rand() % sizeof(u.b);

		for (size_t k = 0; k < len; k++)
			u.b[k] = rand() % 4 ? rand() % 40 : rand();
		nl_decode(vol, &spec_set_volume, u.b, len);
	}
	check(true, "200000 rubbish messages do no harm");
}

void test_version(void)
{
	char same[NL_ERROR_MAX] = "Unknown attribute type", old[NL_ERROR_MAX] = "Unknown attribute type";
	char other[NL_ERROR_MAX] = "it is busy";

	nl_explain_version(same, EINVAL, RAFTBLK_VERSION);
	nl_explain_version(old, EINVAL, "0.0");
	nl_explain_version(other, EBUSY, "0.0");
	check(strstr(old, "module has version 0.0") && strstr(old, "modprobe -r raftblk"),
	      "a request that an older module does not know says what to do");
	check(!strstr(same, "version") && !strcmp(other, "it is busy"),
	      "other refusals do not speak of versions");
}

/* Is a family whose DOWN has these flags taken for that of the first release? */
static bool is_first_module(u32 down)
{
	char buf[256] __attribute__((aligned(8))) = "";
	struct nlmsghdr *nlh = mnl_nlmsg_put_header(buf);
	struct nlattr *ops = mnl_attr_nest_start(nlh, CTRL_ATTR_OPS);
	struct nl nl = { 0 };

	for (u32 cmd = RAFTBLK_CMD_UP; cmd <= RAFTBLK_CMD_GET; cmd++) {
		struct nlattr *op = mnl_attr_nest_start(nlh, cmd);

		mnl_attr_put_u32(nlh, CTRL_ATTR_OP_ID, cmd);
		mnl_attr_put_u32(nlh, CTRL_ATTR_OP_FLAGS,
				 cmd == RAFTBLK_CMD_DOWN ? down : GENL_CMD_CAP_DUMP);
		mnl_attr_nest_end(nlh, op);
	}
	mnl_attr_nest_end(nlh, ops);
	mnl_attr_parse_nested(ops, nl_note_op, &nl);
	return nl.first;
}

void test_first_module(void)
{
	check(is_first_module(GENL_ADMIN_PERM | GENL_CMD_CAP_DUMP),
	      "the module of the first release is recognised");
	check(!is_first_module(GENL_ADMIN_PERM | GENL_CMD_CAP_DO), "a later one is not taken for it");
}
