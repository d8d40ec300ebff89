"""Compares the columns that a user's function returns on whole and on cut frames."""

import io
import warnings
from collections.abc import Iterator
from contextlib import contextmanager, redirect_stderr, redirect_stdout
from typing import Any

import numpy as np
from numpy.typing import NDArray

Values = NDArray[np.floating[Any]]
Columns = dict[str, Values]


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
