"""The frames that a table's function gets. The engine says which row each bar belongs to, in row-times.ts."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache, cached_property
from typing import Any, NamedTuple

import numpy as np
import pandas as pd
from numpy.typing import NDArray

from .shared import COPIES_ON_WRITE, SharedColumns

Numbers = NDArray[np.float64]

_PRICE_COLUMNS = slice(0, 4)
_CLOSE_COLUMN = 3
_VOLUME_COLUMN = 4
_SUMS = ("volume", "quote_volume", "funding_paid")
"""The columns that add up what has happened within a bar."""
_SEASONS = ("2024-01-01", "2024-07-01")
"""Between them, these days show both offsets of a zone that has summer time."""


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
    """The times of their rows in milliseconds, and then each of the named columns."""
    adjustments: Sequence[Adjustment] = field(default_factory=list)
    time_zone: str = "UTC"
    has_dates: bool = False
    """Whether the times are trading days, each written as its midnight in UTC. If not, they are the bars' openings."""
    is_delisted: bool = False
    """Whether it has no prices after its last bar. If not, it is only closed then."""
    flags: Sequence[str] = ()
    """The columns that were given as true and false."""
    texts: Mapping[str, Mapping[float, str]] = field(default_factory=dict)
    """For each column that was given as text: the text that each of its numbers stands for."""

    @property
    def row_ms(self) -> Numbers:
        times: Numbers = self.numbers[0]
        return times

    def adjusted(self, first_row: int, end_row: int, until_ms: float) -> Numbers:
        """The columns of these rows as they read after all actions up to the row of this time."""
        columns = self.numbers[1:, first_row:end_row]
        actions = self._adjustments_between(first_row, until_ms)
        if actions:
            columns = columns.copy()
        for row, factor, shift, split in actions:
            earlier = columns[:, : row - first_row]
            earlier[_PRICE_COLUMNS] = earlier[_PRICE_COLUMNS] * factor + shift
            earlier[_VOLUME_COLUMN] *= split
        return columns

    def as_given(self, name: str, values: Numbers) -> NDArray[Any] | None:
        """Some values of a column in the type that it was given in. None if that is numbers."""
        if name in self.texts:
            return pd.Series(values).map(self.texts[name]).to_numpy(object)
        # A flag with gaps stays 1, 0 and NaN.
        is_flag = name in self.flags and not np.isnan(self.numbers[1 + self.names.index(name)]).any()
        return values == 1 if is_flag else None

    def as_traded(self, prices: Numbers, first_row: int, until_ms: float) -> Numbers:
        """Undo `adjusted` for prices of the rows from `first_row` on."""
        for row, factor, shift, _ in reversed(self._adjustments_between(first_row, until_ms)):
            prices = np.concatenate([(prices[: row - first_row] - shift) / factor, prices[row - first_row :]])
        return prices

    def _adjustments_between(self, first_row: int, until_ms: float) -> list[Adjustment]:
        end_row = int(np.searchsorted(self.row_ms, until_ms, "right")) if self.adjustments else 0
        return [each for each in self.adjustments if first_row < each.row < end_row]


class Cut(NamedTuple):
    """Some rows of the candles."""

    frame: pd.DataFrame
    first_row: int
    until_ms: float
    """Its prices are adjusted for the actions up to this time."""
    shared: SharedColumns
    startup_rows: int = 0
    """Freqtrade's backtest loads so many rows before its period, and as many of each longer candle."""

    def own_frame(self) -> pd.DataFrame:
        """Many functions write into their frame."""
        return self.frame.copy(deep=not COPIES_ON_WRITE)


class Candles:
    """The bars of one market for `signals`, or of several side by side for `weights`.

    A row is a bar's opening, or for bars of whole days the midnight of its trading day. The index is in `time_zone`.
    By default that is the markets' zone, or UTC if their clocks differ.
    """

    def __init__(self, markets: Sequence[MarketRows], *, is_wide: bool, time_zone: str | None = None) -> None:
        self.markets = markets
        self.run_markets: Sequence[MarketRows] = markets
        """These, and the others that a Freqtrade file may read."""
        self.is_wide = is_wide
        self.symbols = [market.attrs["symbol"] for market in markets]
        self.row_ms: Numbers = markets[0].row_ms
        if not all(np.array_equal(market.row_ms, self.row_ms) for market in markets[1:]):
            self.row_ms = np.unique(np.concatenate([market.row_ms for market in markets]))
        self.time_zone = time_zone or _shared_zone(tuple(market.time_zone for market in markets))
        self.index = _index_of(self.row_ms, self.time_zone, has_dates=markets[0].has_dates)
        self.is_adjusted = any(market.adjustments for market in markets)

    def __len__(self) -> int:
        return len(self.row_ms)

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
        times = self.row_ms[first_row:end_row]
        until_ms = float(times[-1]) if len(times) else 0.0
        first = self.markets[0]
        if self.is_wide:
            values = self._side_by_side(times, until_ms)
            columns: Any = pd.MultiIndex.from_product([list(first.names), self.symbols])
        else:
            values = first.adjusted(first_row, end_row, until_ms)
            columns = list(first.names)
        frame = pd.DataFrame(values.T, self.index[first_row:end_row], columns, copy=False)
        for name in (*first.flags, *first.texts):
            for at, market in enumerate(self.markets):
                place = first.names.index(name) * len(self.markets) + at
                if (given := market.as_given(name, values[place])) is not None:
                    frame.isetitem(place, given)
        if not self.is_wide:
            frame.attrs.update(first.attrs.items())
        return Cut(frame, first_row, until_ms, SharedColumns(frame))

    def _side_by_side(self, times: Numbers, until_ms: float) -> Numbers:
        """Column by column, and within each market by market."""
        names = self.markets[0].names
        values = np.full((len(names), len(self.markets), len(times)), np.nan)
        for at, market in enumerate(self.markets if len(times) else []):
            _fill(values[:, at], market, times, until_ms)
        return values.reshape(len(names) * len(self.markets), len(times))


def _fill(values: Numbers, market: MarketRows, times: Numbers, until_ms: float) -> None:
    """Write a market's columns for these rows. While it is closed, it keeps its last close and nothing is traded."""
    first_row = max(0, int(np.searchsorted(market.row_ms, times[0], "right")) - 1)
    end_row = int(np.searchsorted(market.row_ms, until_ms, "right"))
    own_times = market.row_ms[first_row:end_row]
    columns = market.adjusted(first_row, end_row, until_ms)
    if np.array_equal(own_times, times):
        values[:] = columns
        return

    latest = np.searchsorted(own_times, times, "right") - 1
    is_listed = latest >= 0
    if market.is_delisted:
        is_listed &= times <= market.row_ms[-1]
    values[:, is_listed] = columns[:, latest[is_listed]]
    closed = np.flatnonzero(is_listed)[own_times[latest[is_listed]] != times[is_listed]]
    values[_PRICE_COLUMNS, closed] = values[_CLOSE_COLUMN, closed]
    for at, name in enumerate(market.names):
        if name in _SUMS:
            values[at, closed] *= 0


@cache
def _shared_zone(zones: tuple[str, ...]) -> str:
    clocks = {tuple(pd.Timestamp(day, tz=zone).utcoffset() for day in _SEASONS) for zone in set(zones)}
    return zones[0] if len(clocks) == 1 else "UTC"


def _index_of(row_ms: Numbers, time_zone: str, *, has_dates: bool) -> pd.DatetimeIndex:
    times = pd.DatetimeIndex((row_ms.astype(np.int64) * 1_000_000).view("datetime64[ns]"), name="time")
    if not has_dates:
        return times.tz_localize("UTC").tz_convert(time_zone)
    # Some zones change their clocks at midnight.
    return times.tz_localize(time_zone, ambiguous=np.ones(len(times), bool), nonexistent="shift_forward")
