# SPDX-License-Identifier: GPL-2.0
from typing import Generic, TypeVar

_V = TypeVar('_V')

class _EnumTypeWrapper(Generic[_V]): ...
