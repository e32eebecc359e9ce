/* SPDX-License-Identifier: GPL-2.0 */
#ifndef RAFTBLK_VERSION_H
#define RAFTBLK_VERSION_H

/* Of the module and the tool; debian/changelog begins with the same.  'make deb' adds to both. */
#define RAFTBLK_VERSION	"0.5"

#endif /* RAFTBLK_VERSION_H */
