"""Spreads checks that are too slow to run each night over several nights."""

import time
from collections.abc import Sequence
from typing import TypeVar

DAYS = 4
Item = TypeVar("Item")


def today() -> int:
    return int(time.time()) // 86400


def share_of(day: int, items: Sequence[Item]) -> list[Item]:
    """Each item is in the share of exactly one of DAYS consecutive days."""
    return list(items[day % DAYS :: DAYS])
