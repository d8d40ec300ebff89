"""Hands a function's columns to the engine, as own data that is known at the close of each candle."""

import os
import warnings
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd

from ..command import option_values
from ..storage import store
from .candles import Candles, read_candles
from .columns import Columns, SeriesFunction, columns_of
from .copies import Copies
from .look_ahead import Outcome, check_function


@dataclass(frozen=True)
class Supply:
    options: dict[str, list[str]]
    """`extra_data` and `extra_delay`, with the function's file added."""
    columns: list[str]
    outcomes: list[Outcome]
    sample: pd.DataFrame
    """The frame of the first symbol."""
    copies: Copies


def supply_series(function: SeriesFunction, options: Mapping[str, Any], data: object, folder: Path) -> Supply:
    """`options` are those of the run, with files for frames, and `data` is as the user gave it."""
    if not callable(function):
        raise TypeError(
            f"series: expected a function from a frame to columns, found {type(function).__name__}; "
            "give finished columns as extra_data"
        )
    computed = [(candles, _compute(function, candles)) for candles in read_candles(options, data)]
    names = list(dict.fromkeys(name for _, columns in computed for name in columns))
    if not names:
        raise ValueError("series: the function returns no column that the data does not have already")
    tables = [pd.DataFrame({**each.times, "symbol": each.symbol, **columns}) for each, columns in computed]
    path = os.fspath(store(folder, "series.csv", pd.concat(tables).to_csv(index=False).encode()))

    check = options.get("check")
    if check is False:
        outcomes = [Outcome("not checked", "The function's columns were not tested: leave out check=False.")]
    else:
        outcomes = check_function(function, computed, is_thorough=check is True)
    added = {
        "extra_data": [*option_values(options.get("extra_data")), path],
        # A delay for all files is not meant for this one.
        "extra_delay": [*option_values(options.get("extra_delay")), f"{path}=0"],
    }
    return Supply(added, names, outcomes, computed[0][0].frame, Copies(function, computed))


def _compute(function: SeriesFunction, candles: Candles) -> Columns:
    frame = candles.frame
    try:
        columns = columns_of(function, frame)
    except Exception as error:
        # Python 3.10 has no notes.
        if hasattr(error, "add_note"):
            error.add_note(f"The frame of {candles.symbol} has the columns {', '.join(frame.columns)}.")
            for fault in candles.faults:
                error.add_note(f"Left out: {fault}")
        raise
    for name, values in columns.items():
        if name in (*candles.times.columns, "symbol", ""):
            raise ValueError(f'series: a column cannot be named "{name}"')
        if np.isinf(values).any():
            raise ValueError(
                f'series: the column "{name}" is infinite for {candles.symbol} at '
                f"{frame.index[np.isinf(values)][0]}: replace that by a number or NaN"
            )
        filled = np.flatnonzero(~np.isnan(values))
        if len(np.unique(values[filled])) == 1 and np.isnan(values[filled[0] :]).any():
            warnings.warn(
                f'The column "{name}" would stay {values[filled[0]]:g} for ever, because NaN keeps the last number. '
                "If it is a flag, use fillna(0).",
                stacklevel=1,
            )
    return columns
