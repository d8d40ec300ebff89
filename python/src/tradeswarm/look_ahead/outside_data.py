"""Finds data that code takes from elsewhere than its arguments. No cut can hide the future in such data."""

import builtins
import dis
import gc
import io
import math
import os
import re
import sys
from array import array
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import date
from itertools import pairwise
from pathlib import Path
from types import BuiltinFunctionType, CodeType, FunctionType, ModuleType
from typing import Any

import numpy as np
import pandas as pd

from ..strategy.cut_files import is_data, is_library

_SETTINGS_MAX = 24
"""A variable with more numbers than this is data."""
_TYPED_DIGITS_MAX = 8
"""A number with more digits than this was computed, such as the mean of a whole frame."""
_NUMBERS_IN_A_DATE = 4
_DATE = re.compile(r"\b(?:(?:19|20)\d\d-?[01]\d-?[0-3]\d|1\d{9}(?:\d{3})*)(?!\d)")
_CHANNEL = re.compile(
    r"_?(?:sqlite3|duckdb)|sqlalchemy|psycopg2?|pyarrow|h5py|shelve|redis|pymongo|subprocess|socket|urllib|requests"
    r"|httpx|yfinance|ccxt|pandas_datareader|read_(?:parquet|feather|hdf|orc|sql\w*)|scan_(?:csv|parquet)"
)
"""Packages and functions that reach data without `open`."""
_CONSTANT_LOADS = ("LOAD_CONST", "LOAD_COMMON_CONSTANT", "LOAD_SMALL_INT")
_UNSEEN = object()
_WITHOUT_DATA = ("logging", "talib", "tradeswarm", "typing", "zoneinfo", "pytz", "dateutil", "_io", "ipykernel")


def variables_with_data(code: object) -> list[str]:
    """The variables with data that a function or a class reaches, also through the user's other functions."""
    numbers: dict[str, float] = {}
    seen: dict[int, object] = {}
    pending = [(getattr(code, "__name__", type(code).__name__), code)]
    while pending:
        name, value = pending.pop()
        if numbers.get(name, 0) > _SETTINGS_MAX:
            continue
        if (count := _numbers_in(value)) is not None:
            numbers[name] = numbers.get(name, 0) + count
        elif id(value) not in seen:
            seen[id(value)] = value
            pending.extend(_parts(name, value))
    return sorted(name for name, count in numbers.items() if count > _SETTINGS_MAX)


@contextmanager
def files_read() -> Iterator[list[str]]:
    """Note the data files that are read through `open`, as pandas and NumPy do."""
    names: list[str] = []
    plain_open = builtins.open

    def noting_open(file: Any, mode: str = "r", *more: Any, **options: Any) -> Any:
        if isinstance(file, str | os.PathLike) and "r" in mode and is_data(Path(os.fsdecode(file)).absolute()):
            names.append(os.fsdecode(file))
        return plain_open(file, mode, *more, **options)

    builtins.open = io.open = noting_open
    try:
        yield names
    finally:
        builtins.open = io.open = plain_open


def _numbers_in(value: object) -> float | None:
    """Infinite for what is data whatever its size, and None for what has parts."""
    if isinstance(value, pd.DataFrame | pd.Series | pd.DatetimeIndex | date | np.datetime64 | np.floating):
        return math.inf
    if isinstance(value, float):
        return math.inf if math.isfinite(value) and float(f"{value:.{_TYPED_DIGITS_MAX}g}") != value else 1
    if isinstance(value, int | np.integer | np.bool_):
        return _NUMBERS_IN_A_DATE if _DATE.match(str(value)) else 1
    if isinstance(value, str):
        # Texts are mostly names and symbols, of which settings may have many.
        return _NUMBERS_IN_A_DATE * len(_DATE.findall(value)) + len(value) / 100 + 0.2
    if isinstance(value, bytes | bytearray | array):
        return len(value)
    if value is _UNSEEN or _CHANNEL.fullmatch(_package_of(value)):
        return math.inf
    if hasattr(type(value), "shape") and isinstance(shape := getattr(value, "shape", None), tuple):
        return math.inf if math.prod(shape) > _SETTINGS_MAX else None
    return None


def _parts(name: str, value: object) -> Iterator[tuple[str, object]]:
    if isinstance(value, FunctionType):
        yield from _variables_of(value)
    elif isinstance(value, type):
        for kind in value.__mro__:
            if _is_users(kind.__module__):
                yield from (
                    (key, part)
                    for key, part in vars(kind).items()
                    if callable(part) or not key.startswith(("__", "_abc_"))
                )
    elif isinstance(value, np.ndarray):
        yield name, value.tolist()
    elif isinstance(value, dict):
        yield from ((name, part) for part in (*value, *value.values()))
    elif not isinstance(value, ModuleType) and _package_of(value) not in _WITHOUT_DATA:
        yield from ((name, part) for part in gc.get_referents(value))


def _variables_of(function: FunctionType) -> Iterator[tuple[str, object]]:
    code = function.__code__
    cells = zip(code.co_freevars, function.__closure__ or (), strict=True)
    enclosed = [(name, value) for name, cell in cells for value in gc.get_referents(cell)]
    if not _is_users(function.__globals__.get("__name__", "")):
        # A library's decorator may wrap a function of the user's.
        yield from ((name, value) for name, value in enclosed if isinstance(value, FunctionType))
        return
    steps = list(_instructions(code))
    read = {step.argval for step in steps if step.opname in ("LOAD_GLOBAL", "LOAD_NAME")}
    variables = [*enclosed, *((name, function.__globals__.get(name)) for name in sorted(read))]
    variables += [(step.argval, sys.modules.get(step.argval)) for step in steps if step.opname == "IMPORT_NAME"]
    yield from variables
    yield from zip(reversed(code.co_varnames[: code.co_argcount]), reversed(function.__defaults__ or ()), strict=False)
    yield from (function.__kwdefaults__ or {}).items()
    yield from vars(function).items()

    words = {step.argval for step in steps if isinstance(step.argval, str)}
    yield from ((word, _UNSEEN) for word in words if _CHANNEL.fullmatch(word.partition(".")[0]))
    if len(items := _appended_constants(steps)) > _SETTINGS_MAX:
        yield f"the code of {function.__name__}", items
    for step in steps:
        is_list = isinstance(step.argval, tuple | frozenset) and len(step.argval) > _SETTINGS_MAX
        if is_list or (isinstance(step.argval, str | int) and _DATE.search(str(step.argval))):
            yield f"the code of {function.__name__}", step.argval
    spaces = [vars(value) for _, value in variables if isinstance(value, ModuleType) and _is_users(value.__name__)]
    if read & {"globals", "eval"}:
        spaces.append(function.__globals__)
    yield from ((word, space[word]) for space in spaces for word in sorted(words & space.keys()))


def _appended_constants(steps: list[dis.Instruction]) -> list[object]:
    """Python may compile a long list or set, as it is typed in the code, into one step for each item."""
    return [
        step.argval
        for step, following in pairwise(steps)
        if step.opname in _CONSTANT_LOADS and following.opname in ("LIST_APPEND", "SET_ADD")
    ]


def _instructions(code: CodeType) -> Iterator[dis.Instruction]:
    yield from dis.get_instructions(code)
    for inner in code.co_consts:
        if isinstance(inner, CodeType):
            yield from _instructions(inner)


def _package_of(value: object) -> str:
    if isinstance(value, ModuleType):
        return value.__name__.partition(".")[0]
    maker = value if isinstance(value, FunctionType | BuiltinFunctionType | type) else type(value)
    return str(maker.__module__).partition(".")[0]


def _is_users(module: str) -> bool:
    if module.partition(".")[0] in (*sys.stdlib_module_names, "tradeswarm"):
        return False
    file = getattr(sys.modules.get(module), "__file__", None)
    return module == "__main__" or file is None or not is_library(Path(file))
