"""`PairLocks`, the class through which some Freqtrade files reach the locks of the strategy that is running."""

from datetime import datetime
from typing import ClassVar

from .interface import IStrategy
from .locks import ALL, PairLock


class PairLocks:
    _strategy: ClassVar[IStrategy]

    @classmethod
    def lock_pair(
        cls, pair: str, until: datetime, reason: str | None = None, *, now: datetime | None = None, side: str = ALL
    ) -> PairLock:
        return cls._strategy._locks.lock_pair(pair, until, reason, side=side)

    @classmethod
    def unlock_pair(cls, pair: str, now: datetime | None = None) -> None:
        cls._strategy._locks.unlock_pair(pair, now or cls._strategy._now)

    @classmethod
    def unlock_reason(cls, reason: str, now: datetime | None = None) -> None:
        cls._strategy._locks.unlock_reason(reason, now or cls._strategy._now)

    @classmethod
    def is_pair_locked(cls, pair: str, now: datetime | None = None, side: str = ALL) -> bool:
        return cls._strategy._locks.is_pair_locked(pair, now or cls._strategy._now, side)

    @classmethod
    def is_global_lock(cls, now: datetime | None = None, side: str = ALL) -> bool:
        return cls.is_pair_locked(ALL, now, side)

    @classmethod
    def get_pair_locks(cls, pair: str | None, now: datetime | None = None, side: str | None = None) -> list[PairLock]:
        return cls._strategy._locks.get_pair_locks(pair, now or cls._strategy._now, side)

    @classmethod
    def get_all_locks(cls) -> list[PairLock]:
        return cls._strategy._locks.get_all_locks()
