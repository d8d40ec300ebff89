"""Series are declared here and computed by the engine."""

import math
import traceback
from collections.abc import Callable, Mapping, Sequence
from typing import Any, Literal, SupportsFloat, TypedDict, Unpack

from .pipe import fields
from .series import NOT_READY, Column, Indicator, Lines, Sent, number
from .texts import Texts
from .values import Bar, Market

__all__ = ["Declarations", "Indicator", "IndicatorOptions", "Lines", "number"]

SeriesFunction = Callable[[Bar], SupportsFloat | None]


class SeriesOptions(TypedDict, total=False):
    market: Market | str
    interval: str


class IndicatorOptions(SeriesOptions, total=False):
    source: Literal["open", "high", "low", "close", "volume", "hl2", "hlc3", "ohlc4"] | Indicator
    sample: bool


class ColumnOptions(SeriesOptions, total=False):
    stale_after: str


class TextsOptions(TypedDict, total=False):
    market: Market | str
    stale_after: str


class Declarations:
    """Collects a strategy's series, and hands them their values."""

    def __init__(self, call: Callable[..., Any], name_of: Callable[[Market], str]) -> None:
        self._call = call
        self._name_of = name_of
        self._declared: list[dict[str, object]] = []
        self._functions: dict[int, SeriesFunction] = {}
        self._is_computing = False
        self._has_started = False
        self._sent: list[Sent] = []
        self._numbers: list[float] = []
        self._first = 0
        self._width = 0
        """The series have so many of the numbers, from the first on. A turn lends its own list."""
        self._knows_new_rows = False
        """Only a turn tells how many values its close has added."""
        self._crossings: list[object] = []
        """Those that were worked out here, and that the engine has yet to confirm."""

    def series(self, name: str, compute: SeriesFunction, **options: Unpack[SeriesOptions]) -> Indicator:
        """A series from a function of each bar, which may read the series declared before it."""
        if not callable(compute):
            raise TypeError(f"indicators.series: expected a function of the bar, found {compute!r}")
        series = self._declare("series", [name], options)
        self._functions[series._at] = compute
        return series

    def column(self, name: str, **options: Unpack[ColumnOptions]) -> Column:
        """A further column of the candles or of `extra_data`, as it was known at each close."""
        return Column(self, self._declare("column", [name], options)._at)

    def texts(self, name: str, **options: Unpack[TextsOptions]) -> Texts:
        """A column of text in `extra_data`. Each row is an event, which shows from the time at which it was known."""
        at = sum(each["name"] == "texts" for each in self._declared)
        self._record("texts", [name], options, traceback.extract_stack(limit=2)[0])
        return Texts(self._call, at)

    def funding_rate(self, **options: Unpack[SeriesOptions]) -> Indicator:
        """The last funding rate paid before each close."""
        return self._declare("fundingRate", [], options)

    def funding_paid(self, **options: Unpack[SeriesOptions]) -> Indicator:
        """The sum of the funding rates paid within each bar, and 0 for a bar without a payment."""
        return self._declare("fundingPaid", [], options)

    def _declare(self, name: str, given: Sequence[float | str], options: Mapping[str, object]) -> Indicator:
        self._record(name, given, options, traceback.extract_stack(limit=3)[0])
        self._make_room(["value"])
        return Indicator(self, len(self._sent) - 1)

    def _record(
        self, name: str, given: Sequence[float | str], options: Mapping[str, object], caller: traceback.FrameSummary
    ) -> None:
        if self._has_started:
            raise RuntimeError("declare indicators in __init__, not in a handler")
        if any(isinstance(each, Indicator) for each in given):
            raise TypeError("give a series as the source, as in sma(9, source=rsi)")
        sent = dict(options)
        if isinstance(market := sent.get("market"), Market):
            sent["market"] = self._name_of(market)
        if isinstance(source := sent.get("source"), Indicator):
            sent["source"] = source._name
        elif isinstance(source, float | Lines):
            raise TypeError("source: expected a series, found a number; calculate with indicators.series")
        place = f"{caller.filename}, line {caller.lineno}"
        self._declared.append({"name": name, "given": given, "options": fields(**sent), "place": place})

    def _start(self, lines: list[list[str]]) -> None:
        self._has_started = True
        self._sent = []
        self._numbers = []
        for names in lines:
            self._make_room(names)
        self._width = len(self._numbers)

    def _make_room(self, names: list[str]) -> None:
        self._sent.append(Sent(names, len(self._numbers)))
        self._numbers += [NOT_READY] + [math.nan] * (2 * len(names))

    def _update(self, rows: list[Any]) -> None:
        """Take the series that an event in JSON has brought."""
        self._knows_new_rows = False
        for at, last, previous in rows:
            first = self._first + self._sent[at].place
            self._numbers[first : first + 1 + 2 * len(last)] = map(number, [0, *last, *previous])

    def _take_crossings(self) -> list[object]:
        crossings = self._crossings
        self._crossings = []
        return crossings

    def _compute(self, at: int, bar: Bar) -> float | None:
        self._is_computing = True
        try:
            result = self._functions[at](bar)
            value = math.nan if result is None else float(result)
        except ZeroDivisionError:
            # As in TypeScript and pandas, a bar without a range has no value and does not end the run.
            return None
        finally:
            self._is_computing = False
        return value if math.isfinite(value) else None
