"""The frames that a table's function gets."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any, NamedTuple

import numpy as np
import pandas as pd
from numpy.typing import NDArray

from .shared import SharedColumns

Numbers = NDArray[np.float64]

_PRICE_COLUMNS = slice(0, 4)
_VOLUME_COLUMN = 4
_COPIES_ON_WRITE = int(pd.__version__.split(".")[0]) >= 3


class Adjustment(NamedTuple):
    """A split, dividend or roll. Before `row`, a price is now `price * factor + shift`, and a volume times `split`."""

    row: int
    factor: float
    shift: float
    split: float


@dataclass
class MarketRows:
    """One market's closed bars, as they were at each close."""

    attrs: Mapping[str, str]
    """Its `symbol`, `base` and `quote`."""
    names: Sequence[str]
    numbers: Numbers
    """The opening times in milliseconds, and then each of the named columns."""
    adjustments: Sequence[Adjustment] = field(default_factory=list)

    @property
    def open_ms(self) -> Numbers:
        times: Numbers = self.numbers[0]
        return times

    def adjusted(self, until_ms: float) -> Numbers:
        """The columns as they read after all actions up to the bar that opens at this time."""
        columns = self.numbers[1:]
        actions = self._adjustments_until(until_ms)
        if actions:
            columns = columns.copy()
        for row, factor, shift, split in actions:
            columns[_PRICE_COLUMNS, :row] = columns[_PRICE_COLUMNS, :row] * factor + shift
            columns[_VOLUME_COLUMN, :row] *= split
        return columns

    def as_traded(self, prices: Numbers, first_row: int, until_ms: float) -> Numbers:
        """Undo `adjusted` for prices of the rows from `first_row` on."""
        for row, factor, shift, _ in reversed(self._adjustments_until(until_ms)):
            if row > first_row:
                prices = np.concatenate([(prices[: row - first_row] - shift) / factor, prices[row - first_row :]])
        return prices

    def actions_until(self, until_ms: float) -> int:
        return len(self._adjustments_until(until_ms))

    def _adjustments_until(self, until_ms: float) -> list[Adjustment]:
        return [
            each for each in self.adjustments if each.row < len(self.open_ms) and self.open_ms[each.row] <= until_ms
        ]


class Cut(NamedTuple):
    """Some rows of the candles."""

    frame: pd.DataFrame
    first_row: int
    until_ms: float
    """Its prices are adjusted for the actions up to this time."""
    shared: SharedColumns

    def own_frame(self) -> pd.DataFrame:
        """Many functions write into their frame."""
        return self.frame.copy(deep=not _COPIES_ON_WRITE)


class Candles:
    """The bars of one market for `signals`, or of several side by side for `weights`."""

    def __init__(self, markets: Sequence[MarketRows], *, is_wide: bool) -> None:
        self.markets = markets
        self.is_wide = is_wide
        self.symbols = [market.attrs["symbol"] for market in markets]
        self.open_ms: Numbers = markets[0].open_ms
        if not all(np.array_equal(market.open_ms, self.open_ms) for market in markets[1:]):
            self.open_ms = np.unique(np.concatenate([market.open_ms for market in markets]))
        nanoseconds = (self.open_ms.astype(np.int64) * 1_000_000).view("datetime64[ns]")
        self.index = pd.DatetimeIndex(nanoseconds, name="time").tz_localize("UTC")
        self._last_frame: tuple[int, pd.DataFrame] | None = None
        """With the number of actions that it is adjusted for."""

    def __len__(self) -> int:
        return len(self.open_ms)

    @cached_property
    def whole(self) -> Cut:
        return self.cut(0, len(self))

    def cut(self, first_row: int, end_row: int, *, is_adjusted_to_end: bool = False) -> Cut:
        """These rows as a desk would have had them at the close of the last."""
        until_ms = float(self.open_ms[-1 if is_adjusted_to_end else end_row - 1]) if len(self) else 0.0
        actions = sum(market.actions_until(until_ms) for market in self.markets if market.adjustments)
        if self._last_frame is None or self._last_frame[0] != actions:
            self._last_frame = (actions, self._frame(until_ms))
        frame = self._last_frame[1].iloc[first_row:end_row]
        return Cut(frame, first_row, until_ms, SharedColumns(frame))

    def _frame(self, until_ms: float) -> pd.DataFrame:
        first = self.markets[0]
        if not self.is_wide:
            frame = pd.DataFrame(first.adjusted(until_ms).T, self.index, list(first.names), copy=False)
            frame.attrs.update(first.attrs.items())
            return frame
        values = np.full((len(first.names), len(self.markets), len(self)), np.nan)
        for at, market in enumerate(self.markets):
            is_full = len(market.open_ms) == len(self)
            rows: Any = slice(None) if is_full else np.searchsorted(self.open_ms, market.open_ms)
            values[:, at][:, rows] = market.adjusted(until_ms)
        columns = pd.MultiIndex.from_product([list(first.names), self.symbols])
        return pd.DataFrame(values.reshape(len(columns), len(self)).T, self.index, columns, copy=False)
