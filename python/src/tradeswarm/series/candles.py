"""The candles as the engine reads them, so that files and frames of every layout look alike to a function."""

import tempfile
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd

from ..command import run_command
from ..frames import tables_in
from .columns import PRICES

_READING = ("data", "extra_data", "extra_delay", "to", "symbol", "columns", "time_zone", "date_order")
_OVERRULING = ("decimal_mark", "stamps", "price_scale", "interval")
_DESCRIBING = ("instruments", "instrument", "rules", "legacy_bars", "legacy_instruments")


@dataclass(frozen=True)
class Candles:
    symbol: str
    frame: pd.DataFrame
    """What the function gets."""
    times: pd.DataFrame
    """Each row's opening and close, as a file of own data states them."""
    made_by_user: list[str]
    """The columns of the frame that may have been computed from later data."""
    faults: list[str]
    """Why other columns of the data are not in the frame."""
    time_zone: str = "UTC"
    """That of the market's trading days."""


def read_candles(options: Mapping[str, Any], data: object) -> list[Candles]:
    """`options` name files. If `data` had frames, the result spells prices and times as the first one does."""
    given = next(tables_in(data), pd.DataFrame())
    with tempfile.TemporaryDirectory() as folder:
        reading = {name: options.get(name) for name in (*_READING, *_OVERRULING, *_DESCRIBING)}
        markets = run_command(["data", "frames"], {**reading, "out": folder})
        return [_candles(market, given, options.get("time_zone") or "UTC") for market in markets]


def _candles(market: dict[str, Any], given: "pd.DataFrame | pd.Series[Any]", time_zone: str) -> Candles:
    names = [*_price_names(given), *market["columns"]]
    open_ms, close_ms, *values = np.fromfile(Path(market["file"])).reshape(len(names) + 2, -1)
    index = pd.to_datetime(open_ms.astype("int64"), unit="ms", utc=True).rename("time")
    if not isinstance(given.index, pd.DatetimeIndex):
        index = index.tz_convert(market["timeZone"])
    else:
        index = index.tz_convert(given.index.tz or time_zone).as_unit(given.index.unit)
        index = index.tz_localize(None) if given.index.tz is None else index
    frame = pd.DataFrame(dict(zip(names, values, strict=True)), index)
    frame.attrs["symbol"] = market["symbol"]
    times = pd.DataFrame({"timestamp": _time_texts(open_ms), "known_at": _time_texts(close_ms)})
    return Candles(market["symbol"], frame, times, market["madeByUser"], market["faults"], market["timeZone"])


def _price_names(given: "pd.DataFrame | pd.Series[Any]") -> list[str]:
    columns = given.columns if isinstance(given, pd.DataFrame) else pd.Index([])
    for level in range(columns.nlevels):
        spelt = {str(name).lower(): str(name) for name in columns.unique(level)}
        if "close" in spelt:
            return [spelt.get(name, name) for name in PRICES]
    return list(PRICES)


def _time_texts(ms: Any) -> Any:
    return np.datetime_as_string(ms.astype("int64").astype("datetime64[ms]"), timezone="UTC")
