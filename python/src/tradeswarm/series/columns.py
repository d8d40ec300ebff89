"""Calls the user's function, and compares what it returns."""

import io
import warnings
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, redirect_stderr, redirect_stdout
from typing import Any

import numpy as np
import pandas as pd
from numpy.typing import NDArray

SeriesFunction = Callable[[pd.DataFrame], Any]
Values = NDArray[np.floating[Any]]
Columns = dict[str, Values]

PRICES = ("open", "high", "low", "close", "volume")


def columns_of(function: SeriesFunction, frame: pd.DataFrame) -> Columns:
    """The function's new columns, each with a number or NaN for every row of the frame."""
    # Many functions write into their frame.
    returned = function(frame.copy())
    if isinstance(returned, pd.Series) and returned.name is not None and returned.name not in frame.columns:
        returned = returned.to_frame()
    if not isinstance(returned, pd.DataFrame | Mapping):
        raise TypeError(
            'series: expected the function to return a frame or a dict of new columns, such as {"mean": values}, '
            f"found {type(returned).__name__}"
        )
    columns: Columns = {}
    for name, given in returned.items():
        if str(name) in columns:
            raise ValueError(f'series: there are two columns named "{name}"')
        values = _aligned(given, frame.index, f'series: the column "{name}"')
        if name not in frame.columns:
            columns[str(name)] = values
        elif (differences(values, frame[name].to_numpy(float)) & ~np.isnan(values)).any():
            raise ValueError(f'series: the function changes the column "{name}": give the new values another name')
    return columns


@contextmanager
def silence() -> Iterator[None]:
    """For the calls that only test the function. Its first call has shown what it prints and warns of."""
    with warnings.catch_warnings(), redirect_stdout(io.StringIO()), redirect_stderr(io.StringIO()):
        warnings.simplefilter("ignore")
        yield


def differences(values: Values, others: Values) -> NDArray[np.bool_]:
    """Where two columns differ by more than rounding, which may depend on the length of a frame."""
    unequal: NDArray[np.bool_] = (values != others) & ~(np.isnan(values) & np.isnan(others))
    if not unequal.any():
        return unequal
    tolerance = 1e-5 if others.dtype == np.float32 else 1e-10
    sizes = np.abs(others[np.isfinite(others)])
    usual_size = float(np.median(sizes)) if len(sizes) else 0
    return ~np.isclose(values, others, rtol=tolerance, atol=tolerance * usual_size, equal_nan=True)


def _aligned(given: Any, index: "pd.Index[Any]", place: str) -> Values:
    if not isinstance(given, pd.Series) or pd.api.types.is_integer_dtype(given.index):
        if np.shape(given) not in ((), (len(index),)):
            raise ValueError(
                f"{place} has the shape {np.shape(given)} and no times, but the frame has {len(index)} rows"
            )
        given = given.set_axis(index) if isinstance(given, pd.Series) else pd.Series(given, index)
    elif not given.index.equals(index):
        odd = given.index[(index.get_indexer(given.index) < 0) | given.index.duplicated()]
        if len(odd):
            raise ValueError(f"{place} has a row for {odd[0]} that the frame lacks: keep to the frame's index")
        given = given.reindex(index)
    if given.dtype.kind in "mMc":
        raise TypeError(f"{place}: expected numbers or booleans, found {given.dtype}")
    try:
        values: Values = given.to_numpy(np.float32 if given.dtype == np.float32 else float, copy=True, na_value=np.nan)
    except (TypeError, ValueError) as error:
        raise TypeError(f"{place}: expected numbers or booleans ({error})") from None
    return values
