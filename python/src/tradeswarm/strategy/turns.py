"""A backtest's closes, packed as numbers. The engine's side is src/agents/strategy/remote/turn-queue.ts."""

import math
from array import array
from binascii import a2b_base64
from collections.abc import Iterable, Sequence
from itertools import repeat
from typing import Any

from .values import FLAT, Adjustment, Bar, Holding, Market, make_tuple

_HEAD_WIDTH = 7
_BAR_WIDTH = 11
"""The market's place, two times, four prices, the volume, two figures of funding and the history's revision."""
_HOLDING_WIDTH = 11


def unpacked(text: str) -> list[float]:
    return array("d", a2b_base64(text)).tolist()


class Turn:
    """What has come with the handler that runs. The numbers may hold later turns too, which must never reach it."""

    def __init__(self, markets: Sequence[Market]) -> None:
        self.is_warming_up = False
        self.has_orders = False
        self.equity = math.nan
        self.cash = math.nan
        self.bar_count = 0
        """0 unless it was packed."""
        self.series_at = 0
        self._markets = markets
        self._numbers: list[float] = []
        self._bars_at = 0
        self._holdings_at = 0
        self._note: Any = None
        self._indexes: dict[float, int] | None = None
        """Of the bars, by the places of their markets."""

    def read(self, numbers: list[float], at: int, note: Any) -> list[Bar]:
        """Take the turn that begins there, and return its bars."""
        first = at + _HEAD_WIDTH
        _, is_warming_up, has_orders, self.equity, self.cash, bar_count, has_holdings = numbers[at:first]
        self.is_warming_up = is_warming_up > 0
        self.has_orders = has_orders > 0
        count = self.bar_count = int(bar_count)
        end = first + count * _BAR_WIDTH
        self._numbers = numbers
        self._note = note
        self._indexes = None
        self._bars_at = first
        self._holdings_at = end
        self.series_at = end + count * _HOLDING_WIDTH if has_holdings else end
        bars = [self._bar_at(first)] if count == 1 else self._many_bars()
        if note is not None and "adjustments" in note:
            self._add_adjustments(bars, note["adjustments"])
        return bars

    def index_of(self, place: int) -> int | None:
        """Where a market's bar is among those of the turn."""
        if self.bar_count == 1:
            return 0 if self._numbers[self._bars_at] == place else None
        if self.bar_count == 0:
            return None
        if self._indexes is None:
            self._indexes = dict(zip(self._column(0), range(self.bar_count), strict=True))
        return self._indexes.get(place)

    def revision_of(self, index: int) -> float:
        return self._numbers[self._bars_at + (index + 1) * _BAR_WIDTH - 1]

    def holding(self, place: int) -> Holding | None:
        """None if it has not come along."""
        index = self.index_of(place)
        if index is None or self.series_at == self._holdings_at:
            return None
        at = self._holdings_at + index * _HOLDING_WIDTH
        qty, entry_price, value, stop, profit = self._numbers[at : at + 5]
        if qty == 0 and math.isnan(stop) and math.isnan(profit):
            return make_tuple(Holding, FLAT)
        holding = make_tuple(Holding, (qty, entry_price, value, _as_in_json(stop), _as_in_json(profit)))
        if qty == 0:
            return holding
        stop_qty, entry_ms, bars_held, entries, best_price, gain = self._numbers[at + 5 : at + _HOLDING_WIDTH]
        holding.stop_qty = _as_in_json(stop_qty)
        holding.entry_ms = _as_in_json(entry_ms)
        holding.bars_held = int(bars_held)
        holding.entries = int(entries)
        holding.best_price = _as_in_json(best_price)
        holding.tag = None if self._note is None else self._note.get("tags", {}).get(str(place))
        holding.gain = gain
        return holding

    def _bar_at(self, at: int) -> Bar:
        place, open_ms, close_ms, first, high, low, close, volume, rate, paid, _ = self._numbers[at : at + _BAR_WIDTH]
        market = self._markets[int(place)]
        bar = make_tuple(
            Bar, (market, _as_in_json(open_ms), _as_in_json(close_ms), first, high, low, close, volume, None)
        )
        if not math.isnan(rate):
            bar.funding_rate = rate
            if not math.isnan(paid):
                bar.funding_paid = paid
        return bar

    def _many_bars(self) -> list[Bar]:
        """Column by column, so that no code in Python runs for each bar."""
        places, opens, closes, *prices, rates, sums = map(self._column, range(_BAR_WIDTH - 1))
        markets = map(self._markets.__getitem__, map(int, places))
        bars = list(map(make_tuple, repeat(Bar), zip(markets, _times(opens), _times(closes), *prices, repeat(None))))
        if not all(map(math.isnan, rates)):
            for bar, rate, paid in zip(bars, rates, sums, strict=True):
                if not math.isnan(rate):
                    bar.funding_rate = rate
                if not math.isnan(paid):
                    bar.funding_paid = paid
        return bars

    def _column(self, offset: int) -> list[float]:
        return self._numbers[self._bars_at + offset : self._holdings_at : _BAR_WIDTH]

    def _add_adjustments(self, bars: list[Bar], adjustments: dict[str, Any]) -> None:
        for index, place in enumerate(self._column(0)):
            if given := adjustments.get(str(int(place))):
                plain = bars[index]
                bars[index] = plain._replace(adjustment=Adjustment(*(given[name] for name in Adjustment._fields)))
                vars(bars[index]).update(vars(plain))


def _as_in_json(value: float) -> Any:
    """A desk's events are JSON, where a whole number is an int and NaN is None. A strategy must see the same here."""
    if value.is_integer():
        return int(value)
    return None if math.isnan(value) else value


def _times(values: list[float]) -> Iterable[Any]:
    """The bars of one close mostly have the same."""
    return repeat(_as_in_json(values[0])) if values.count(values[0]) == len(values) else map(_as_in_json, values)
