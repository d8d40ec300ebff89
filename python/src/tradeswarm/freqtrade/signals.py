"""Takes candles through a Freqtrade strategy's three methods, and reads their columns as Freqtrade does."""

import math
from collections.abc import Iterable, Sequence
from typing import Any

import numpy as np
import pandas as pd

from ..tables.candles import MarketRows, Numbers
from ..tables.signals import FLAGS, PRICES, TAGS
from .frames import Frames, openings
from .informative import with_informatives
from .interface import IStrategy
from .pairs import pair_of
from .refusals import refusals_kept
from .timeframes import timeframe_of, timeframe_to_seconds

PRICE_COLUMNS = ("open", "high", "low", "close")
_OLD_NAMES = {"enter_long": {"buy": "enter_long", "buy_tag": "enter_tag"}, "exit_long": {"sell": "exit_long"}}
"""They count only in a frame without that flag."""


def signals_in(strategy: IStrategy, frame: pd.DataFrame, candles: pd.DataFrame) -> dict[str, Any]:
    """The flags and tags in the frame that `populated` has made of the candles."""
    named = {*FLAGS, *TAGS, *(old for names in _OLD_NAMES.values() for old in names)}
    columns = {str(name): frame[name].set_axis(candles.index) for name in frame.columns if name in named}
    for flag, old_names in _OLD_NAMES.items():
        if flag not in columns:
            columns |= {new: columns.pop(old) for old, new in old_names.items() if old in columns}
    tags = {name: columns.pop(name) for name in TAGS if name in columns}
    flags = _flags(strategy, {name: columns.pop(name) for name in FLAGS if name in columns}, candles.index)
    return {**flags, **tags}


def numbers_in(frame: pd.DataFrame, candles: pd.DataFrame) -> dict[str, Any]:
    """The further columns of numbers, for plots and for the check of look-ahead."""
    # In a table, those of `PRICES` set an entry's exits. To Freqtrade they are columns like any other.
    return {
        f"{name} (column)" if name in PRICES else str(name): column.set_axis(candles.index)
        for name, column in frame.items()
        if name not in candles.columns and name not in (*FLAGS, *TAGS) and pd.api.types.is_numeric_dtype(column)
    }


def overwritten_prices(frame: pd.DataFrame, prices: Iterable[Numbers]) -> dict[str, Numbers]:
    """The columns in which the frame that `populated` has made differs from these openings, highs, lows and closes."""
    found = {}
    for name, real in zip(PRICE_COLUMNS, prices, strict=True):
        column = np.asarray(frame.get(name, real))
        if column.shape == real.shape and column.dtype.kind == "f" and (abs(column - real) > 1e-6 * real).any():
            found[name] = column
    return found


def populated(
    strategy: IStrategy,
    candles: pd.DataFrame,
    markets: Sequence[MarketRows],
    *,
    is_window: bool = False,
    startup_rows: int = 0,
) -> pd.DataFrame:
    """The other markets end with the candles. Beside a window of those, they also begin with them, as on a desk."""
    metadata = {"pair": pair_of(candles.attrs, is_futures=strategy.config["trading_mode"] == "futures")}
    # The command line may have chosen another interval, as Freqtrade's --timeframe does.
    if len(candles) > 1 or not hasattr(strategy, "timeframe"):
        timeframe = strategy.config["timeframe"] = _timeframe(strategy, candles)
        # A file may compute its own in a property, which cannot be set.
        if timeframe != getattr(strategy, "timeframe", None):
            strategy.timeframe = timeframe
    frame = candles.reset_index(names="date")
    frame.attrs = {}
    dates = frame["date"] = frame["date"].dt.as_unit("ms")
    first_ms, last_ms = dates.astype("int64").iloc[[startup_rows, -1]]
    end_ms = int(openings(np.array([last_ms]), strategy.timeframe, 1)[0])
    strategy.dp._frames = Frames(
        markets, strategy.timeframe, end_ms, first_ms if is_window else -math.inf, startup_rows
    )
    with refusals_kept():
        frame = with_informatives(strategy, frame, metadata["pair"])
        frame = _checked(strategy, "populate_indicators", strategy.populate_indicators(frame, metadata), dates)
        for name, tag in zip(("populate_entry_trend", "populate_exit_trend"), TAGS, strict=True):
            frame[tag] = ""
            frame = _checked(strategy, name, getattr(strategy, name)(frame, metadata), dates)
    if len(frame) == len(dates):
        return frame
    return frame.set_index("date").reindex(pd.Index(dates))


def _timeframe(strategy: IStrategy, candles: pd.DataFrame) -> str:
    times = candles.index[:200]
    step = (times[1:] - times[:-1]).min() if len(times) > 1 else pd.Timedelta(minutes=1)
    own = getattr(strategy, "timeframe", None)
    is_own = own is not None and step.total_seconds() == timeframe_to_seconds(own)
    return str(own) if is_own else timeframe_of(step)


def _checked(strategy: IStrategy, method: str, frame: object, dates: pd.Series[Any]) -> pd.DataFrame:
    if not isinstance(frame, pd.DataFrame):
        raise TypeError(f"{method}: expected it to return the dataframe, found {type(frame).__name__}")
    if len(frame) != len(dates):
        if not strategy.disable_dataframe_checks or "date" not in frame or not frame["date"].is_unique:
            raise TypeError(f"{method}: expected a row for each of the {len(dates)} candles, found {len(frame)}")
    elif "date" in frame and frame["date"].dtype == dates.dtype and not frame["date"].is_monotonic_increasing:
        raise TypeError(f"{method}: expected the rows in the order of their dates")
    return frame


def _flags(strategy: IStrategy, columns: dict[str, Any], index: pd.Index[Any]) -> dict[str, Any]:
    """Only 1 is a signal. An exit signal that is not used still holds back an entry on its row."""
    never = pd.Series(False, index)
    enter_long, exit_long, enter_short, exit_short = (
        _is_one(columns[name]) if name in columns else never for name in FLAGS
    )
    if not strategy.can_short:
        enter_short = exit_short = never
    if strategy.use_exit_signal:
        flags = dict(zip(FLAGS, (enter_long, exit_long, enter_short, exit_short), strict=True))
    else:
        flags = {
            "enter_long": enter_long & ~exit_long & ~enter_short,
            "enter_short": enter_short & ~exit_short & ~enter_long,
        }
    return {name: flag for name, flag in flags.items() if strategy.can_short or name.endswith("long")}


def _is_one(column: pd.Series[Any]) -> pd.Series[bool]:
    """An assignment to no rows leaves a column of the type void, which has no values."""
    if column.dtype.kind == "V":
        return pd.Series(False, column.index)
    return column.eq(1).fillna(False).astype(bool)
