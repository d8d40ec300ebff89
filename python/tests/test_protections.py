"""Freqtrade's locks of pairs, and the protections that make them."""

import json
import re
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from typing import Any

import pytest

from tradeswarm.freqtrade.locks import Locks
from tradeswarm.freqtrade.protections import Protections


def hour(count: float) -> datetime:
    return datetime(2024, 1, 1, tzinfo=UTC) + timedelta(hours=count)


@dataclass
class Closed:
    close_date: datetime
    close_profit: float = -0.1
    pair: str = "A"
    trade_direction: str = "long"
    exit_reason: str = "stop_loss"

    @property
    def close_profit_abs(self) -> float:
        return self.close_profit * 100


def locks_after(trades: list[Closed], balance: float = 1_000, **setting: Any) -> list[tuple[str, str, datetime]]:
    locks = Locks("1h")
    Protections([setting], "1h").after_exit(trades, locks, trades[-1].close_date.replace(minute=0), balance)
    return [(lock.pair, lock.side, lock.lock_end_time) for lock in locks.get_all_locks()]


@pytest.mark.parametrize("until", [2, 2.5])
def test_a_lock_lasts_to_the_end_of_the_candle_that_holds_its_time(until: float) -> None:
    locks = Locks("1h")
    locks.lock_pair("A", hour(until))
    assert [locks.is_pair_locked("A", hour(at), "long") for at in (3, 2.9, 0)] == [False, True, True]
    assert not locks.is_pair_locked("B", hour(0))
    assert not locks.is_global_lock(hour(0))


def test_a_lock_of_all_pairs_holds_for_its_side_only() -> None:
    locks = Locks("1h")
    lock = locks.lock_pair("*", hour(2), side="short")
    assert [locks.is_pair_locked("A", hour(0), side) for side in ("short", "long", "*")] == [True, False, False]
    assert locks.is_global_lock(hour(0), "short")
    assert [locks.get_pair_locks(pair, hour(0)) for pair in ("A", "*", None)] == [[], [lock], [lock]]
    with pytest.raises(TypeError, match="found 'buy'"):
        locks.lock_pair("A", hour(2), side="buy")


def test_locks_are_released_by_pair_or_by_reason() -> None:
    locks = Locks("1h")
    for pair, reason in [("A", "news"), ("B", "news"), ("C", "loss"), ("C", "loss")]:
        locks.lock_pair(pair, hour(5), reason)
    locks.unlock_pair("A", hour(1))
    assert [lock.pair for lock in locks.get_all_locks()] == ["B", "C"]
    locks.unlock_reason("news", hour(1))
    assert [lock.pair for lock in locks.get_all_locks()] == ["C"]


def test_only_the_locks_that_still_hold_are_saved() -> None:
    locks, restored = Locks("1h"), Locks("1h")
    lasting = locks.lock_pair("A", hour(9), "news", side="long")
    locks.lock_pair("B", hour(1))
    restored.restore(json.loads(json.dumps(locks.saved(hour(2)))))
    assert restored.get_all_locks() == locks.get_all_locks() == [lasting]


@pytest.mark.parametrize(
    ("setting", "end"),
    [
        ({"stop_duration_candles": 3}, 14),
        ({"stop_duration": 90}, 12),
        ({}, 12),
        ({"unlock_at": "15:30"}, 16),
        ({"unlock_at": "04:00"}, 29),
    ],
)
def test_a_cooldown_counts_from_the_candle_of_the_exit(setting: dict[str, Any], end: int) -> None:
    assert locks_after([Closed(hour(10.75))], method="CooldownPeriod", **setting) == [("A", "*", hour(end))]


def test_the_guard_counts_recent_stops_that_lost() -> None:
    guard: dict[str, Any] = {"method": "StoplossGuard", "trade_limit": 2, "lookback_period_candles": 4}
    others = [Closed(hour(6)), Closed(hour(7), 0.1), Closed(hour(7), exit_reason="exit_signal")]
    assert locks_after([*others, Closed(hour(10))], **guard) == []
    stops = [Closed(hour(8), pair="B"), Closed(hour(9)), Closed(hour(10), 0.1, exit_reason="roi")]
    assert locks_after(stops, **guard) == [("*", "*", hour(11))]
    assert locks_after(stops, **guard, only_per_side=True) == [("*", "long", hour(11))]
    assert locks_after(stops, **guard, only_per_pair=True) == []
    stops[0].trade_direction = "short"
    assert locks_after(stops, **guard, only_per_side=True) == []


def test_a_pair_whose_returns_add_up_to_too_little_is_locked() -> None:
    low: dict[str, Any] = {"method": "LowProfitPairs", "lookback_period": 600}
    trades = [Closed(hour(7), -0.5, "B"), Closed(hour(8), 0.03), Closed(hour(9), -0.02)]
    assert locks_after(trades, **low) == []
    assert locks_after(trades, **low, required_profit=0.02) == [("A", "*", hour(11))]
    assert locks_after(trades, **low, required_profit=0.02, trade_limit=3) == []


@pytest.mark.parametrize(("mode", "drawdown"), [("ratios", 0.3), ("equity", 30 / 500)])
def test_a_drawdown_locks_all_pairs(mode: str, drawdown: float) -> None:
    trades = [Closed(hour(at), gain) for at, gain in enumerate([0.5, -0.1, -0.2, 0.1])]
    setting: dict[str, Any] = {"method": "MaxDrawdown", "lookback_period": 600, "calculation_mode": mode}
    assert locks_after(trades, 480, **setting, max_allowed_drawdown=drawdown * 0.99) == [("*", "*", hour(5))]
    assert locks_after(trades, 480, **setting, max_allowed_drawdown=drawdown * 1.01) == []


@pytest.mark.parametrize(
    ("setting", "message"),
    [
        ({"method": "Cooldown"}, "protections[0].method: expected one of CooldownPeriod"),
        ({"trade_limit": "many"}, "protections[0].trade_limit: expected a number, found 'many'"),
        ({"unlock_at": "noon"}, "protections[0].unlock_at: expected a time"),
        ({"calculation_mode": "cash"}, "protections[0].calculation_mode: expected"),
        ({"unlock_at": "04:00", "stop_duration": 5}, "give only one of stop_duration and unlock_at"),
    ],
)
def test_a_bad_protection_is_named(setting: dict[str, Any], message: str) -> None:
    with pytest.raises(TypeError, match=re.escape(message)):
        Protections([{"method": "MaxDrawdown", **setting}], "1h")
