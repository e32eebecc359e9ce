/* SPDX-License-Identifier: GPL-2.0 */
/* Command lines from a web page, a word processor, or a script that was saved on Windows. */
#ifndef RAFTBLK_TOOL_PASTED_H
#define RAFTBLK_TOOL_PASTED_H

/* Remove the carriage return at the end of the line.  Return the new number of words. */
int pasted_trim(int argc, char **argv);

/* After an error: point to a character that only looks like the one that was meant. */
void pasted_explain(int argc, char **argv);

#endif /* RAFTBLK_TOOL_PASTED_H */
