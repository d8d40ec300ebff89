"""Keeps what a table has computed with `shared`, for the next variant of a sweep."""

import copy
from collections.abc import Callable, Mapping, Sequence
from typing import Any, TypeGuard

import pandas as pd

COPIES_ON_WRITE = int(pd.__version__.split(".")[0]) >= 3
_BYTES_MAX = 256 * 2**20


class SharedColumns:
    """The results for one frame. When they take too much room, those that were used longest ago go."""

    def __init__(self, frame: pd.DataFrame) -> None:
        self._frame = frame
        self._results: dict[object, Any] = {}
        self._bytes = 0

    def call(
        self, function: Callable[..., Any], given: Sequence[object], options: Mapping[str, object], own: pd.DataFrame
    ) -> Any:
        """`own` is the strategy's copy of the frame. A column that it has overwritten may differ between variants."""
        names = [each for each in (*given, *options.values()) if self._is_column(each)]
        changed = {name: own[name] for name in names if name in own and not own[name].equals(self._frame[name])}

        def argument(each: object) -> object:
            return changed.get(each, self._frame[each]).copy() if self._is_column(each) else each

        def compute() -> Any:
            return function(*map(argument, given), **{name: argument(options[name]) for name in options})

        if changed:
            return compute()
        # 1, 1.0 and True are equal, and a function may tell them apart.
        key = (function, tuple((each, type(each)) for each in (*given, *options.values())), tuple(options))
        try:
            is_known = key in self._results
        except TypeError:
            raise TypeError('shared: expected names of columns, such as "close", and plain values') from None
        if is_known:
            result = self._results.pop(key)
        else:
            result = compute()
            self._bytes += _bytes_of(result)
        self._results[key] = result
        while self._bytes > _BYTES_MAX:
            self._bytes -= _bytes_of(self._results.pop(next(iter(self._results))))
        # The strategy may write into it.
        if COPIES_ON_WRITE and isinstance(result, pd.Series | pd.DataFrame):
            return result.copy(deep=False)
        return copy.deepcopy(result)

    def _is_column(self, given: object) -> TypeGuard[str]:
        return isinstance(given, str) and given in self._frame


def _bytes_of(result: Any) -> int:
    parts = result if isinstance(result, tuple | list) else [result]
    return sum(8 * int(getattr(part, "size", 1)) for part in parts)
