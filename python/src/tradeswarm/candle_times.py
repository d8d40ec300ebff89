"""When the candles open as the engine reads them, for files and frames of every layout."""

import tempfile
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

import numpy as np
import pandas as pd

from .command import run_command

_READING = ("data", "symbol", "columns", "time_zone", "date_order")
_OVERRULING = ("decimal_mark", "stamps", "price_scale", "interval")
_DESCRIBING = ("instruments", "instrument")


@dataclass(frozen=True)
class CandleTimes:
    symbol: str
    openings: pd.DatetimeIndex
    """In UTC."""
    time_zone: str
    """That of the market's trading days."""


def read_candle_times(options: Mapping[str, Any]) -> list[CandleTimes]:
    """Of all rows, whatever the period. `options` are those of the run, with files for frames."""
    with tempfile.TemporaryDirectory() as folder:
        reading = {name: options.get(name) for name in (*_READING, *_OVERRULING, *_DESCRIBING)}
        markets = run_command(["data", "frames"], {**reading, "out": folder})
        return [CandleTimes(each["symbol"], _openings(each["file"]), each["timeZone"]) for each in markets]


def _openings(file: str) -> pd.DatetimeIndex:
    return pd.DatetimeIndex(pd.to_datetime(np.fromfile(file).astype("int64"), unit="ms", utc=True))
