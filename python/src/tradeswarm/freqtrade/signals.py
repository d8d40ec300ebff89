"""Takes candles through a Freqtrade strategy's three methods, and reads their columns as Freqtrade does."""

from typing import Any

import pandas as pd

from .interface import IStrategy
from .refusals import refusals_kept
from .timeframes import timeframe_of, timeframe_to_seconds

_FLAGS = ("enter_long", "exit_long", "enter_short", "exit_short")
_TAGS = ("enter_tag", "exit_tag")
_OLD_NAMES = {"enter_long": {"buy": "enter_long", "buy_tag": "enter_tag"}, "exit_long": {"sell": "exit_long"}}
"""They count only in a frame without that flag."""
_PRICES = ("stop_price", "profit_price")
"""In a table these set an entry's exits. To Freqtrade they are columns like any other."""


def signals_of(strategy: IStrategy, candles: pd.DataFrame) -> dict[str, Any]:
    frame = _populated(strategy, candles)
    columns = {str(name): column.set_axis(candles.index) for name, column in frame.items()}
    for flag, old_names in _OLD_NAMES.items():
        if flag not in columns:
            columns |= {new: columns.pop(old) for old, new in old_names.items() if old in columns}
    tags = {name: columns.pop(name) for name in _TAGS if name in columns}
    flags = _flags(strategy, {name: columns.pop(name) for name in _FLAGS if name in columns}, candles.index)
    others = {
        f"{name} (column)" if name in _PRICES else name: column
        for name, column in columns.items()
        if name not in candles.columns and pd.api.types.is_numeric_dtype(column)
    }
    return {**flags, **tags, **others}


def pair_of(candles: pd.DataFrame, strategy: IStrategy) -> str:
    """A strategy that can go short needs futures, whose names end in the currency that they settle in."""
    symbol, base, quote = (candles.attrs.get(key) for key in ("symbol", "base", "quote"))
    if not base or not quote or base == symbol:
        return str(symbol)
    return f"{base}/{quote}:{quote}" if strategy.can_short else f"{base}/{quote}"


def _populated(strategy: IStrategy, candles: pd.DataFrame) -> pd.DataFrame:
    metadata = {"pair": pair_of(candles, strategy)}
    # The command line may have chosen another interval, as Freqtrade's --timeframe does.
    if len(candles) > 1:
        strategy.timeframe = strategy.config["timeframe"] = _timeframe(strategy, candles)
    frame = candles.reset_index(names="date")
    frame.attrs = {}
    dates = frame["date"] = frame["date"].dt.as_unit("ms")
    with refusals_kept():
        frame = _checked(strategy, "populate_indicators", strategy.populate_indicators(frame, metadata), dates)
        for name, tag in zip(("populate_entry_trend", "populate_exit_trend"), _TAGS, strict=True):
            frame[tag] = ""
            frame = _checked(strategy, name, getattr(strategy, name)(frame, metadata), dates)
    if len(frame) == len(dates):
        return frame
    return frame.set_index("date").reindex(pd.Index(dates))


def _timeframe(strategy: IStrategy, candles: pd.DataFrame) -> str:
    openings = candles.index[:200]
    step = (openings[1:] - openings[:-1]).min()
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
        columns[name].eq(1).fillna(False).astype(bool) if name in columns else never for name in _FLAGS
    )
    if not strategy.can_short:
        enter_short = exit_short = never
    if strategy.use_exit_signal:
        flags = dict(zip(_FLAGS, (enter_long, exit_long, enter_short, exit_short), strict=True))
    else:
        flags = {
            "enter_long": enter_long & ~exit_long & ~enter_short,
            "enter_short": enter_short & ~exit_short & ~enter_long,
        }
    return {name: flag for name, flag in flags.items() if strategy.can_short or name.endswith("long")}
