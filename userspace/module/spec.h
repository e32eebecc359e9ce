/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The structs of spec_gen.h hold the module's answers, and what the tool adds to them.
 *
 * An absent field is 0, "" or an empty list, and so is everything in an absent nest.  has.FIELD is
 * 0 then.  Otherwise it is the field's position, because JSON keeps the order of arrival.  Binary
 * fields are text, in the form of their display hint.  A list is a pointer to its first element.
 */
#ifndef RAFTBLK_SPEC_H
#define RAFTBLK_SPEC_H

#include "../../kernel/core/base/port.h"
#include "../../kernel/uapi/raftblk.h"

enum spec_type {
	SPEC_FLAG,
	SPEC_BOOL,		/* one byte, 0 or 1 */
	SPEC_U8,
	SPEC_U16,
	SPEC_U32,
	SPEC_U64,
	SPEC_S32,
	SPEC_S64,
	SPEC_STRING,
	SPEC_BINARY,
	SPEC_NEST,
};

enum spec_hint {
	SPEC_HINT_HEX,
	SPEC_HINT_UUID,
	SPEC_HINT_IPV6,		/* or IPv4, depending on the length */
};

/**
 * struct spec_enum - names of the values of an enum, or of the bits of flags
 */
struct spec_enum {
	const char *const *names;
	unsigned int nr;
};

struct spec_set;

/**
 * struct spec_attr - one attribute
 * @name: as in the specification, with underscores: also its name in JSON
 * @number: in netlink; 0 for a field that the tool adds
 * @offset, @has_offset: of the field and of has.FIELD
 * @min_len, @max_len: of a binary payload
 * @values: names of its values, or NULL; @flags: they are bits
 * @nested: the attributes inside a nest, or of an element of a list
 * @multi: may occur more than once; then it is a list, and its name ends in s
 */
struct spec_attr {
	const char *name;
	u16 number, offset, has_offset;
	enum spec_type type;
	enum spec_hint hint;
	u16 min_len;
	u16 max_len;
	const struct spec_enum *values;
	bool flags;
	const struct spec_set *nested;
	bool multi;
};

struct spec_set {
	const struct spec_attr *attrs;
	unsigned int nr;
	size_t size;
};

#define SPEC_FIELD(tag, field, nr, kind) \
	.name = #field, .number = nr, .type = kind, \
	.offset = offsetof(struct tag, field), .has_offset = offsetof(struct tag, has.field)

/* Each struct begins with this.  @positions: the highest one in use */
struct spec_head {
	const struct spec_set *set;
	void *next;
	unsigned int refs;
	u8 positions;
};

/* Allocate an empty struct, or exit.  spec_append() also adds it to the end of *@list. */
void *spec_new(const struct spec_set *set);
void *spec_append(void *list, const struct spec_set *set);

/* Take or drop a reference to a struct and the rest of its list.  __put drops it with the scope. */
void *spec_get(void *obj);
void spec_put(void *obj);
void spec_put_variable(void *variable);
#define __put	__attribute__((cleanup(spec_put_variable)))

/* Make a field present, and set it.  A text is copied. */
#define field_add(obj, field)		spec_mark(obj, &(obj)->has.field)
#define field_set(obj, field, value)	((obj)->field = (value), field_add(obj, field))
#define field_set_text(obj, field, text) \
	(spec_copy_text(&(obj)->field, text, UINT16_MAX), field_add(obj, field))
#define field_append(obj, field, set)	(field_add(obj, field), spec_append(&(obj)->field, set))
void spec_mark(void *obj, u8 *has);
void spec_copy_text(const char **field, const char *text, size_t most);

/* A field of a struct that may be NULL */
#define or_zero(obj, field)	({ __auto_type obj_ = (obj); obj_ ? obj_->field : 0; })

#define list_for_each(item, list) \
	for (__auto_type item = (list); item; item = item->head.next)
size_t list_count(const void *list);

/* The first element whose @field has @value, or NULL */
#define list_find(list, field, value) ({ \
	__auto_type item_ = (list); \
	while (item_ && item_->field != (value)) \
		item_ = item_->head.next; \
	item_; \
})

/* The same for a text */
#define list_find_text(list, field, text) ({ \
	__auto_type item_ = (list); \
	while (item_ && strcmp(item_->field, text)) \
		item_ = item_->head.next; \
	item_; \
})

/* For code that treats all fields alike: those that are present, in their order */
#define spec_for_each(a, obj)	for (const struct spec_attr *a = NULL; (a = spec_next(obj, a)); )
#define spec_value(type, obj, a)	(*(type *)((char *)(obj) + (a)->offset))
#define spec_has(obj, a)		(((u8 *)(obj))[(a)->has_offset])
const struct spec_attr *spec_next(const void *obj, const struct spec_attr *after);

/* The name of a value.  One of a newer module has none, and is written as a number. */
#define spec_word(e, value)	spec_format_word(e, value, (char[24]){ })
const char *spec_format_word(const struct spec_enum *e, u64 value, char *buf);

/* spec_json.c: a struct or a list, for output */
struct json_object *spec_json(const void *obj);
struct json_object *spec_json_list(const void *list);

#endif /* RAFTBLK_SPEC_H */
