/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A guest that is only a boot sector.  Through the BIOS, it fills sector 1, 2, 3 ... of its disk
 * with the number of the sector, as 16-bit words.  After each write it reads the sector before
 * that one, and then confirms the write on its serial port: "[002a 002a]".  The number comes twice,
 * because a migration may split a line between two hosts.  After an error it says "!" and stops.
 *
 * When it boots, it goes on behind the last sector that has its number.
 */
	.set	BUFFER, 0x8000
	.set	WORDS, 256
	.set	READ, 0x42
	.set	WRITE, 0x43
	.set	SERIAL, 0x3f8

	.code16
	.globl	_start
_start:
	xor	%bx, %bx		/* the last sector that is written */
	mov	%bx, %ds
	mov	%bx, %es
	mov	%bx, %ss
	mov	$0x7c00, %sp
	mov	%dl, drive
	cld
	sti

	mov	$0x8000, %bp		/* find it bit by bit */
search:
	or	%bp, %bx
	call	check
	je	1f
	xor	%bp, %bx
1:	shr	%bp
	jnz	search

next:
	inc	%bx
	jz	fail
	call	prepare
	rep stosw
	mov	$WRITE, %ah
	call	disk
	dec	%bx
	jz	1f
	call	check
	jne	fail
1:	inc	%bx
	mov	$'[', %al
	call	put
	call	put_number
	mov	$' ', %al
	call	put
	call	put_number
	mov	$']', %al
	call	put
	mov	$'\n', %al
	call	put
	hlt				/* until the next tick, 55 ms at most */
	jmp	next

fail:
	mov	$'!', %al
	call	put
1:	hlt
	jmp	1b

/* Set the zero flag if sector %bx has its number. */
check:
	mov	$READ, %ah
	call	disk
	call	prepare
	repe scasw
	ret

/* Load the registers for a string instruction with %bx on the whole buffer. */
prepare:
	mov	%bx, %ax
	mov	$BUFFER, %di
	mov	$WORDS, %cx
	ret

/* Do %ah with sector %bx. */
disk:
	mov	%bx, sector
	xor	%al, %al
	mov	drive, %dl
	mov	$packet, %si
	int	$0x13
	jc	fail
	ret

put_number:
	mov	$4, %cx
1:	rol	$4, %bx
	mov	%bx, %si
	and	$15, %si
	mov	digits(%si), %al
	call	put
	loop	1b
	ret

put:
	mov	$SERIAL, %dx
	out	%al, %dx
	ret

digits:	.ascii	"0123456789abcdef"
drive:	.byte	0
packet:	.word	16, 1, BUFFER, 0	/* its size, how many sectors, offset and segment */
sector:	.quad	0

	.org	510
	.word	0xaa55
