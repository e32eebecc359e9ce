/* SPDX-License-Identifier: GPL-2.0 */
/* Addresses of members. */
#ifndef RAFTBLK_ADDRESS_H
#define RAFTBLK_ADDRESS_H

#include <sys/socket.h>

#include "../../kernel/core/format/config.h"

/* Parse ADDR, ADDR:PORT or [ADDR6]:PORT; numbers only, no names.  Return NULL, or what is wrong. */
const char *address_parse(const char *text, struct raftblk_addr *addr);

/* The same, but names are allowed as well; takes their address of @family (4 or 6). */
const char *address_find(const char *text, u8 family, struct raftblk_addr *addr);

/* Split HOST, HOST:PORT or [HOST]:PORT.  Without a port, @port stays as it is. */
const char *address_split(const char *text, char *host, size_t size, u16 *port);

/* With the port, and without it.  @buf: ADDRESS_BYTES long; returns it */
#define ADDRESS_BYTES	64
char *address_format(const struct raftblk_addr *addr, char *buf);
char *address_format_ip(const struct raftblk_addr *addr, char *buf);
#define ADDRESS_TEXT(addr)	address_format(addr, (char[ADDRESS_BYTES]){ })

/* Fill in @ss with the IP address of @a, and with @port.  Return its length. */
socklen_t address_to_socket(const struct raftblk_addr *a, u16 port, struct sockaddr_storage *ss);

/*
 * Can this machine listen on the address?  Return 0 or -errno.  -EADDRNOTAVAIL: it is not its
 * address; -EXDEV: it is in a VRF.
 */
int address_is_local(const struct raftblk_addr *addr);

#define ADDRESS_HOST	64

/*
 * Write the name that /etc/hosts has for this address.  If it has none, write the address without
 * the port, and return false.
 */
bool address_host(const struct raftblk_addr *addr, char *buf);

/* Are these the same name or the same address, however they are written? */
bool host_same(const char *a, const char *b);

/* That, or a line of /etc/hosts has both. */
bool host_is_alias(const char *a, const char *b);

/* Can only this machine reach it? */
bool address_is_loopback(const struct raftblk_addr *addr);

#endif /* RAFTBLK_ADDRESS_H */
