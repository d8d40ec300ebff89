"""A pair's frame with all its columns and signals, of which callbacks see the rows up to the last close."""

import math
from bisect import bisect_left
from datetime import datetime
from functools import cached_property
from typing import Any

import numpy as np
import pandas as pd

from ..strategy.values import Bar, Market, make_tuple
from ..tables.candles import MarketRows
from ..tables.signals import FLAGS
from .frames import Frames
from .trade import time_of

_SHOWN_ROWS_MAX = 1_000
"""Freqtrade's callbacks see no more."""


class Analysed:
    """Candles go by the times of their openings. A side is 1 for long, and -1 for short."""

    def __init__(self, frame: pd.DataFrame, signals: dict[str, Any], market: MarketRows, clock: Frames) -> None:
        """`signals` has the flags and tags, as `signals_in` reads them. `clock` knows the last close."""
        never = np.zeros(len(frame), bool)
        self.flags = [signals[name].to_numpy() if name in signals else never for name in FLAGS]
        enter_long, exit_long, enter_short, exit_short = self.flags
        sides = (enter_long & ~exit_long & ~enter_short).astype(int) - (enter_short & ~exit_short & ~enter_long)
        times = market.row_ms
        self.entries: dict[float, int] = dict(zip(times[sides != 0].tolist(), sides[sides != 0].tolist(), strict=True))
        """The side of each candle that signals an entry."""
        self._entry_times = list(self.entries)
        self._enter_times = {1: times[enter_long].tolist(), -1: times[enter_short].tolist()}
        """Also of the signals that another one on their row contradicts."""
        self._exit_times = {1: times[exit_long & ~enter_long].tolist(), -1: times[exit_short & ~enter_short].tolist()}
        self._frame = frame
        self._tags = {name: signals[name].to_numpy() for name in ("enter_tag", "exit_tag") if name in signals}
        self._market = market
        self._open_ms: list[float] = times.tolist()
        self._clock = clock
        self._shown: tuple[int, tuple[pd.DataFrame, datetime]] | None = None
        """With the number of closed candles at that time."""

    def shown(self) -> tuple[pd.DataFrame, datetime]:
        end = bisect_left(self._open_ms, self._clock.now_ms)
        if self._shown is None or self._shown[0] != end:
            rows = self._joined_frame.iloc[max(0, end - _SHOWN_ROWS_MAX) : end]
            self._shown = (end, (rows, time_of(self._open_ms[end - 1] if end else 0)))
        return self._shown[1]

    def enters(self, side: int) -> bool:
        """Whether the last closed candle has that side's entry signal."""
        now_ms = self._clock.now_ms
        return _last_before(self._enter_times[side], now_ms) == _last_before(self._open_ms, now_ms)

    def exit_signal(self, side: int, from_ms: float) -> str | None:
        """The reason of the last exit signal from that candle on, unless an entry signal has undone it."""
        exit_ms = _last_before(self._exit_times[side], self._clock.now_ms)
        if exit_ms < from_ms or _last_before(self._enter_times[side], self._clock.now_ms) > exit_ms:
            return None
        return self.tag("exit_tag", exit_ms) or "exit_signal"

    def next_entry_ms(self) -> float:
        """The next candle that signals an entry. A backtest uses it only to pass over the closes before."""
        return _first_from(self._entry_times, self._clock.now_ms)

    def next_exit_ms(self, side: int) -> float:
        return _first_from(self._exit_times[side], self._clock.now_ms)

    def closed_since(self, from_ms: float) -> tuple[float, float, float] | None:
        """The high, the low and the last close of the closed candles from that one on, if there are any."""
        rows = slice(bisect_left(self._open_ms, from_ms), bisect_left(self._open_ms, self._clock.now_ms))
        highs, lows, closes = self._market.numbers[2:5, rows]
        return (float(highs.max()), float(lows.min()), float(closes[-1])) if len(closes) else None

    def whole_bar(self, market: Market, open_ms: int, close_ms: int) -> Bar | None:
        """A coming candle, unless it is missing or the last before a gap."""
        row = bisect_left(self._open_ms, open_ms)
        if self._open_ms[row : row + 2] != [open_ms, close_ms]:
            return None
        return make_tuple(Bar, (market, open_ms, close_ms, *self._market.numbers[1:6, row].tolist(), None))

    def tag(self, column: str, open_ms: float) -> str | None:
        value = self._tags[column][bisect_left(self._open_ms, open_ms)] if column in self._tags else None
        return value if isinstance(value, str) and value else None

    @cached_property
    def _joined_frame(self) -> pd.DataFrame:
        """A copy keeps all columns of one type together, which makes each row much quicker to read."""
        return self._frame.copy()


def _last_before(times: list[float], end_ms: float) -> float:
    end = bisect_left(times, end_ms)
    return times[end - 1] if end else -math.inf


def _first_from(times: list[float], from_ms: float) -> float:
    at = bisect_left(times, from_ms)
    return times[at] if at < len(times) else math.inf
