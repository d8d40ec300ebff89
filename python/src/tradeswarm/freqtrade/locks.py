"""Locks that keep a pair, or all pairs, from new entries until a time."""

from bisect import bisect_right, insort
from collections.abc import Callable, Iterable, Mapping
from dataclasses import asdict, dataclass
from datetime import datetime
from operator import attrgetter
from typing import Any

from .timeframes import timeframe_to_next_date

ALL = "*"
"""Stands for all pairs, or for both sides."""
_END = attrgetter("lock_end_time")


@dataclass(frozen=True)
class PairLock:
    pair: str
    lock_end_time: datetime
    reason: str | None = None
    side: str = ALL

    @property
    def lock_end_time_utc(self) -> datetime:
        return self.lock_end_time


class Locks:
    """As in Freqtrade, the side "*" in a question finds only the locks of both sides."""

    def __init__(self, timeframe: str) -> None:
        self.timeframe = timeframe
        # They are in the order of their ends, so a question passes over those that have ended.
        self._locks: list[PairLock] = []

    def lock_pair(self, pair: str, until: datetime, reason: str | None = None, *, side: str = ALL) -> PairLock:
        """The lock lasts to the end of the candle that holds `until`, even if that is the candle's opening."""
        if side not in (ALL, "long", "short"):
            raise TypeError(f'lock_pair: expected the side "long", "short" or "*", found {side!r}')
        lock = PairLock(pair, timeframe_to_next_date(self.timeframe, until), reason, side)
        if lock not in self._holding(until):
            insort(self._locks, lock, key=_END)
        return lock

    def unlock_pair(self, pair: str, now: datetime) -> None:
        """As in Freqtrade, a lock of one side stays, and so does one of all pairs."""
        self._release(now, lambda lock: lock.pair == pair and lock.side == ALL)

    def unlock_reason(self, reason: str, now: datetime) -> None:
        self._release(now, lambda lock: lock.reason == reason)

    def is_pair_locked(self, pair: str, now: datetime, side: str = ALL) -> bool:
        return any(lock.pair in (pair, ALL) and lock.side in (side, ALL) for lock in self._holding(now))

    def is_global_lock(self, now: datetime, side: str = ALL) -> bool:
        return self.is_pair_locked(ALL, now, side)

    def get_pair_locks(self, pair: str | None, now: datetime, side: str | None = None) -> list[PairLock]:
        """The pair's own locks that still hold. None stands for any pair, or any side."""
        return [
            lock
            for lock in self._holding(now)
            if pair in (None, lock.pair) and (side is None or lock.side in (side, ALL))
        ]

    def get_all_locks(self) -> list[PairLock]:
        """It may include locks that have ended."""
        return list(self._locks)

    def saved(self, now: datetime) -> list[dict[str, Any]]:
        """Forgets the locks that have ended, and gives the others as JSON values."""
        self._locks = self._holding(now)
        return [{**asdict(lock), "lock_end_time": lock.lock_end_time.isoformat()} for lock in self._locks]

    def restore(self, saved: Iterable[Mapping[str, Any]]) -> None:
        self._locks = [
            PairLock(each["pair"], datetime.fromisoformat(each["lock_end_time"]), each["reason"], each["side"])
            for each in saved
        ]

    def _holding(self, now: datetime) -> list[PairLock]:
        return self._locks[bisect_right(self._locks, now, key=_END) :]

    def _release(self, now: datetime, is_released: Callable[[PairLock], bool]) -> None:
        first = bisect_right(self._locks, now, key=_END)
        self._locks[first:] = [lock for lock in self._locks[first:] if not is_released(lock)]
