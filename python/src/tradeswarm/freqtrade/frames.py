"""The frames that a Freqtrade file reads. Longer candles are made of the run's own, so both agree in every mode."""

import math
from collections.abc import Sequence
from datetime import UTC, datetime
from functools import cached_property
from typing import Any

import numpy as np
import pandas as pd
from numpy.typing import NDArray

from ..tables.candles import MarketRows, Numbers
from .pairs import is_named
from .refusals import refuse
from .timeframes import is_multiple, timeframe_to_msecs

_COLUMNS = ("open", "high", "low", "close", "volume")
_FIRST_MONDAY_MS = 4 * 86_400_000
_SHOWN_ROWS_MAX = 1_000
"""Freqtrade's callbacks see no more."""

Times = NDArray[np.int64]


class Frames:
    """The candles of all markets up to a close."""

    def __init__(
        self,
        markets: Sequence[MarketRows],
        timeframe: str,
        end_ms: float,
        first_ms: float = -math.inf,
        startup_rows: int = 0,
    ):
        """Takes the candles that open from `first_ms` on and before `end_ms`, and `startup_rows` earlier ones."""
        self.markets = markets
        self.now_ms = end_ms
        """Candles that close later are hidden. A backtest with callbacks moves it from close to close."""
        self._timeframe = timeframe
        self._period_ms = (first_ms, end_ms)
        self._startup_rows = startup_rows
        self._made: dict[tuple[str, str], tuple[pd.DataFrame, Times]] = {}

    def closed(self, pair: str, timeframe: str) -> pd.DataFrame:
        if (pair, timeframe) not in self._made:
            self._made[pair, timeframe] = self._make(pair, timeframe)
        frame, close_ms = self._made[pair, timeframe]
        return frame.iloc[: np.searchsorted(close_ms, self.now_ms, "right")].copy()

    def _make(self, pair: str, timeframe: str) -> tuple[pd.DataFrame, Times]:
        """With the time at which each candle closes."""
        market = next((each for each in self.markets if is_named(each.attrs, pair)), None)
        if market is None:
            advice = "name it in informative_pairs, and give a backtest its candles with --data"
            refuse(f"self.dp.get_pair_dataframe for {pair}", f"the run has no such pair: {advice}")
        if not is_multiple(timeframe, self._timeframe):
            reason = f"other candles are made of the strategy's own, so expected a multiple of {self._timeframe}"
            refuse(f"timeframe {timeframe} for {pair}", reason)
        first_ms, end_ms = self._period_ms
        first_ms -= self._startup_rows * timeframe_to_msecs(timeframe)
        first_row, end_row = np.searchsorted(market.row_ms, (first_ms, end_ms)).tolist()
        open_ms = market.row_ms[first_row:end_row].astype(np.int64)
        prices = market.adjusted(first_row, end_row, end_ms - 1)[: len(_COLUMNS)]
        if timeframe != self._timeframe and len(open_ms) > 0:
            open_ms, prices = _gathered(open_ms, prices, timeframe)
        dates = pd.DatetimeIndex(open_ms.view("datetime64[ms]"), tz="UTC")
        frame = pd.DataFrame({"date": dates, **dict(zip(_COLUMNS, prices, strict=True))})
        return frame, openings(open_ms, timeframe, 1)


class Analysed:
    """A pair's frame with all its columns, of which callbacks see the rows up to the last close."""

    def __init__(self, frame: pd.DataFrame, signals: dict[str, Any], open_ms: Numbers) -> None:
        """`signals` has the flags and tags, as `signals_in` reads them."""
        self.row = -1
        """That of the last closed candle."""
        self._frame = frame
        self._open_ms: list[float] = open_ms.tolist()
        self._shown: tuple[pd.DataFrame, datetime] | None = None
        never = [False] * len(frame)
        names = ("enter_long", "exit_long", "enter_short", "exit_short", "enter_tag", "exit_tag")
        self.enter_long, self.exit_long, self.enter_short, self.exit_short, self._enter_tags, self._exit_tags = (
            signals[name].tolist() if name in signals else never for name in names
        )

    def move_to(self, open_ms: int) -> bool:
        """Show the candle that opened then. Return False if there is none."""
        times, row = self._open_ms, self.row
        while row + 1 < len(times) and times[row + 1] <= open_ms:
            row += 1
        self.row, self._shown = row, None
        return row >= 0 and times[row] == open_ms

    def shown(self) -> tuple[pd.DataFrame, datetime]:
        if self._shown is None:
            rows = self._joined_frame.iloc[max(0, self.row + 1 - _SHOWN_ROWS_MAX) : self.row + 1]
            self._shown = (rows, datetime.fromtimestamp(self._open_ms[self.row] / 1000 if self.row >= 0 else 0, UTC))
        return self._shown

    def entry(self, row: int) -> int:
        """The side that a row opens: 1 for long, -1 for short, and otherwise 0."""
        if self.enter_long[row]:
            return 0 if self.exit_long[row] or self.enter_short[row] else 1
        return -1 if self.enter_short[row] and not self.exit_short[row] else 0

    def enters(self, side: int, row: int) -> bool:
        return bool((self.enter_long if side > 0 else self.enter_short)[row])

    def exit_row(self, side: int, from_ms: float) -> int | None:
        """The last row with an exit signal among those from that time on, unless an entry signal has undone it."""
        exits = self.exit_long if side > 0 else self.exit_short
        row = self.row
        while row >= 0 and self._open_ms[row] >= from_ms and not self.enters(side, row):
            if exits[row]:
                return row
            row -= 1
        return None

    def enter_tag(self, row: int) -> str | None:
        return _tag(self._enter_tags[row])

    def exit_tag(self, row: int) -> str | None:
        return _tag(self._exit_tags[row])

    @cached_property
    def _joined_frame(self) -> pd.DataFrame:
        """A copy keeps all columns of one type together, which makes each row much quicker to read."""
        return self._frame.copy()


def openings(times_ms: Times, timeframe: str, candles_later: int = 0) -> Times:
    """Of the candles that hold these times, or of those that come so much later."""
    if timeframe.endswith("M"):
        count = int(timeframe[:-1])
        months = times_ms.view("datetime64[ms]").astype("datetime64[M]").astype(np.int64)
        return ((months // count + candles_later) * count).astype("datetime64[M]").astype("datetime64[ms]").view("i8")
    length_ms = timeframe_to_msecs(timeframe)
    origin_ms = _FIRST_MONDAY_MS if timeframe.endswith("w") else 0
    return times_ms - (times_ms - origin_ms) % length_ms + candles_later * length_ms


def _gathered(open_ms: Times, prices: Numbers, timeframe: str) -> tuple[Times, Numbers]:
    longer_ms = openings(open_ms, timeframe)
    firsts = np.flatnonzero(np.diff(longer_ms, prepend=longer_ms[0] - 1))
    lasts = np.append(firsts[1:], len(open_ms)) - 1
    opens, highs, lows, closes, volumes = prices
    extremes = (np.maximum.reduceat(highs, firsts), np.minimum.reduceat(lows, firsts))
    columns = np.array([opens[firsts], *extremes, closes[lasts], np.add.reduceat(volumes, firsts)])
    # The first is only a fragment if the candles begin within it.
    skipped = int(longer_ms[0] != open_ms[0])
    return longer_ms[firsts][skipped:], columns[:, skipped:]


def _tag(value: object) -> str | None:
    return value if isinstance(value, str) and value else None
