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

    def adjusted(self, first_row: int, end_row: int, until_ms: float) -> Numbers:
        """The columns of these rows as they read after all actions up to the bar that opens at this time."""
        columns = self.numbers[1:, first_row:end_row]
        actions = self._adjustments_between(first_row, until_ms)
        if actions:
            columns = columns.copy()
        for row, factor, shift, split in actions:
            earlier = columns[:, : row - first_row]
            earlier[_PRICE_COLUMNS] = earlier[_PRICE_COLUMNS] * factor + shift
            earlier[_VOLUME_COLUMN] *= split
        return columns

    def as_traded(self, prices: Numbers, first_row: int, until_ms: float) -> Numbers:
        """Undo `adjusted` for prices of the rows from `first_row` on."""
        for row, factor, shift, _ in reversed(self._adjustments_between(first_row, until_ms)):
            prices = np.concatenate([(prices[: row - first_row] - shift) / factor, prices[row - first_row :]])
        return prices

    def _adjustments_between(self, first_row: int, until_ms: float) -> list[Adjustment]:
        end_row = int(np.searchsorted(self.open_ms, until_ms, "right")) if self.adjustments else 0
        return [each for each in self.adjustments if first_row < each.row < end_row]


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
        self.is_adjusted = any(market.adjustments for market in markets)

    def __len__(self) -> int:
        return len(self.open_ms)

    @cached_property
    def whole(self) -> Cut:
        return self._new_cut(0, len(self))

    def cut(self, first_row: int, end_row: int) -> Cut:
        """These rows as a desk would have had them at the close of the last."""
        return self._new_cut(first_row, end_row) if self.is_adjusted else self.part_of_whole(first_row, end_row)

    def part_of_whole(self, first_row: int, end_row: int) -> Cut:
        """These rows with the prices that they have after all splits."""
        frame = self.whole.frame.iloc[first_row:end_row]
        return Cut(frame, first_row, self.whole.until_ms, SharedColumns(frame))

    def _new_cut(self, first_row: int, end_row: int) -> Cut:
        times = self.open_ms[first_row:end_row]
        until_ms = float(times[-1]) if len(times) else 0.0
        first = self.markets[0]
        if self.is_wide:
            values = self._side_by_side(times, until_ms)
            columns: Any = pd.MultiIndex.from_product([list(first.names), self.symbols])
        else:
            values = first.adjusted(first_row, end_row, until_ms)
            columns = list(first.names)
        frame = pd.DataFrame(values.T, self.index[first_row:end_row], columns, copy=False)
        if not self.is_wide:
            frame.attrs.update(first.attrs.items())
        return Cut(frame, first_row, until_ms, SharedColumns(frame))

    def _side_by_side(self, times: Numbers, until_ms: float) -> Numbers:
        """Column by column, and within each market by market."""
        names = self.markets[0].names
        values = np.full((len(names), len(self.markets), len(times)), np.nan)
        for at, market in enumerate(self.markets if len(times) else []):
            first_row = int(np.searchsorted(market.open_ms, times[0]))
            end_row = int(np.searchsorted(market.open_ms, until_ms, "right"))
            is_full = end_row - first_row == len(times)
            rows: Any = slice(None) if is_full else np.searchsorted(times, market.open_ms[first_row:end_row])
            values[:, at][:, rows] = market.adjusted(first_row, end_row, until_ms)
        return values.reshape(len(names) * len(self.markets), len(times))
