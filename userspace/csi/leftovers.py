# SPDX-License-Identifier: GPL-2.0
"""A crash leaves volumes attached that no call will detach.  They could not be deleted."""

import logging
import time

import mounts
import names
import tool
from errors import Code, Refusal
from turns import turn

PAUSE_SECONDS = 30


def detach_in(pool: str) -> None:
    for volume in tool.volumes(pool).values():
        if volume.attached_here and names.is_of_volume(volume.id.name):
            try:
                with turn(volume.id):
                    mounts.detach_if_unused(volume.id)
            except Refusal as refusal:
                if refusal.code == Code.UNAVAILABLE:    # with the other codes, somebody uses it
                    raise


def detach() -> None:
    """Once after each start, as soon as the pool answers.  Volumes that were made by hand stay."""
    said = ''
    while True:
        try:
            for pool in tool.pools():
                detach_in(pool)
        except Refusal as refusal:
            if str(refusal) != said:
                logging.warning('%s', said := str(refusal))
            time.sleep(PAUSE_SECONDS)
        else:
            logging.info('no unused volume of a claim is attached here')
            return
