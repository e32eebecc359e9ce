// SPDX-License-Identifier: GPL-2.0
/* Decodes netlink attributes, using the tables made from the specification. */
#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>

#include "../lib/random.h"
#include "message.h"

static bool decode_binary(const char **field, const struct spec_attr *a, const u8 *data, u16 len)
{
	char text[2 * len + INET6_ADDRSTRLEN];

	if (len < a->min_len || len > a->max_len ||
	    (a->hint == SPEC_HINT_IPV6 && len != 4 && len != 16))
		return false;
	text[0] = 0;
	if (a->hint == SPEC_HINT_UUID)
		format_uuid(data, text);
	else if (a->hint == SPEC_HINT_IPV6)
		inet_ntop(len == 4 ? AF_INET : AF_INET6, data, text, sizeof(text));
	else
		for (u16 i = 0; i < len; i++)
			sprintf(text + 2 * i, "%02x", data[i]);
	spec_copy_text(field, text, sizeof(text));
	explicit_bzero(text, sizeof(text));
	return true;
}

static u64 decode_number(const struct spec_attr *a, const struct nlattr *attr, u16 len)
{
	u64 value = len == 1 ? mnl_attr_get_u8(attr) : len == 2 ? mnl_attr_get_u16(attr) :
		    len == 4 ? mnl_attr_get_u32(attr) : mnl_attr_get_u64(attr);

	/* Flags without a name come from a newer module and are left out. */
	for (unsigned int i = 0; a->flags && i < 64; i++)
		if (i >= a->values->nr || !a->values->names[i])
			value &= ~(1ULL << i);
	return a->type == SPEC_S32 ? (u64)(s32)value : value;
}

static bool decode_field(void *obj, const struct spec_attr *a, const struct nlattr *attr)
{
	static const u8 fixed_len[SPEC_NEST + 1] = {
		[SPEC_BOOL] = 1, [SPEC_U8] = 1, [SPEC_U16] = 2, [SPEC_U32] = 4, [SPEC_S32] = 4,
		[SPEC_U64] = 8, [SPEC_S64] = 8,
	};
	const void *data = mnl_attr_get_payload(attr);
	u16 len = mnl_attr_get_payload_len(attr);
	void *field = &spec_value(char, obj, a);

	if (fixed_len[a->type] && len != fixed_len[a->type])
		return false;
	spec_mark(obj, &spec_has(obj, a));
	if (a->multi)
		field = spec_append(field, a->nested);
	if (a->type == SPEC_NEST)
		return nl_decode(field, a->nested, data, len);
	if (a->type == SPEC_BINARY)
		return decode_binary(field, a, data, len);
	if (a->type == SPEC_STRING)
		spec_copy_text(field, data, len);
	else if (a->type == SPEC_FLAG || a->type == SPEC_BOOL)
		*(bool *)field = a->type == SPEC_FLAG || mnl_attr_get_u8(attr);
	else if (a->multi)
		((struct nl_number *)field)->value = decode_number(a, attr, len);
	else
		*(u64 *)field = decode_number(a, attr, len);
	return true;
}

/* Unknown attributes come from a newer module and are left out. */
bool nl_decode(void *obj, const struct spec_set *set, const void *attrs, size_t len)
{
	const struct nlattr *attr;

	mnl_attr_for_each_payload(attrs, len)
		for (const struct spec_attr *a = set->attrs; a < set->attrs + set->nr; a++)
			if (a->number && a->number == mnl_attr_get_type(attr) &&
			    !decode_field(obj, a, attr))
				return false;
	return true;
}
