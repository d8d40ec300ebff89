"""A finished backtest, as the engine has described it."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import NamedTuple

import numpy as np
from numpy.typing import NDArray

from ...tables.candles import Numbers

Flags = NDArray[np.uint8]
"""For each candle, the bits of tables/signals.py."""

_EXITS_WITHIN_CANDLE = ("stop", "trailingStop", "takeProfit", "liquidation")


@dataclass(eq=False)
class Pair:
    symbol: str
    open_ms: Numbers
    prices: Numbers
    """The openings, highs, lows and closes."""
    fee: float
    first_row: int
    """The first candle of the backtest's period."""
    read_flags: Callable[[], Flags]
    """The signals that the run has followed."""
    flags_after: Callable[[int], Flags]
    """Computes those from `first_row` on, with only so many earlier candles."""

    @cached_property
    def flags(self) -> Flags:
        return self.read_flags()

    def row_at(self, time_ms: float) -> int:
        return int(self.open_ms.searchsorted(time_ms, "right")) - 1


class Trade(NamedTuple):
    pair: Pair
    side: int
    """1 for long, and -1 for short."""
    entry_row: int
    exit_row: int
    qty: float
    entry_price: float
    exit_price: float
    profit: float
    funding: float = 0
    """What it has paid."""
    exit_reason: str | None = None
    """None if it is still open."""

    @property
    def entry_ms(self) -> float:
        return float(self.pair.open_ms[self.entry_row])

    @property
    def exit_ms(self) -> float:
        return np.inf if self.exit_reason is None else float(self.pair.open_ms[self.exit_row])

    @property
    def left_at_opening(self) -> bool:
        return self.exit_reason is not None and self.exit_reason not in _EXITS_WITHIN_CANDLE

    def gain_by_exit_at(self, price: float) -> float:
        """How much more it would have made."""
        return self.qty * (price - self.exit_price) * (self.side - self.pair.fee)


class Run(NamedTuple):
    pairs: Sequence[Pair]
    """In the order in which they get free slots."""
    trades: Sequence[Trade]
    slots: int
    currency: str

    def money(self, amount: float) -> str:
        return f"{round(amount, 2) + 0:,.2f} {self.currency}"

    def more_or_less(self, amount: float) -> str:
        return f"{self.money(abs(amount))} {'less' if amount < 0 else 'more'}"


def entries_of(flags: Flags) -> NDArray[np.int8]:
    """The side that each row opens at the next opening, or 0. The rule is `entryOf` in follow-row.ts."""
    return ((flags & 0b0111) == 0b0001).view(np.int8) - ((flags & 0b1101) == 0b0100).view(np.int8)


def exit_signals_of(flags: Flags, side: int) -> NDArray[np.bool_]:
    """An entry of the same side contradicts an exit."""
    signals: NDArray[np.bool_] = (flags >> (0 if side > 0 else 2) & 0b11) == 0b10
    return signals


def counted(count: int, noun: str, plural: str | None = None) -> str:
    return f"{count:,} {noun if count == 1 else plural or noun + 's'}"
