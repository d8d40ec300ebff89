"""Tests a function on cut frames: no value may change when the rows after it are cut off."""

import math
import time
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from itertools import zip_longest
from typing import Literal

import numpy as np
import pandas as pd

from .candles import Candles
from .columns import Columns, SeriesFunction, Values, columns_of, differences, silence
from .cuts import rows_to_cut_after
from .outside_data import files_read, variables_with_data

SECONDS_MAX = 30.0
_CUTS = 300
_CUTS_FOR_A_COLUMN = 30
_CUTS_FOR_A_SYMBOL_MIN = 12
_THOROUGH_TIMES = 10
_NAMES_MAX = 10
_ROUNDING_SHARE = 0.05
"""Of a column's usual step. The rolling skew and kurtosis of pandas 2 are rounded by the mean of all rows."""
_SAME_CALENDAR = pd.Timedelta(days=10_227)
"""After 28 years, dates fall on the same weekdays."""

Computed = Sequence[tuple[Candles, Columns]]


@dataclass(frozen=True)
class Outcome:
    severity: Literal["critical", "not checked", "passed"]
    sentence: str


def check_function(function: SeriesFunction, computed: Computed, *, is_thorough: bool = False) -> list[Outcome]:
    """The leaks, then what the cuts could not see. It passes only if there is neither."""
    trial = _Trial(function, is_thorough)
    with silence(), files_read() as files:
        # The symbols take turns, so that all are tested if time runs out.
        deadline = time.monotonic() + (math.inf if is_thorough else SECONDS_MAX)
        for _ in zip_longest(*[trial.steps(candles, whole, len(computed)) for candles, whole in computed]):
            if time.monotonic() > deadline:
                reason = f"the test was stopped after {SECONDS_MAX:g} s, and check=True lets it finish"
                trial.doubt((name for _, whole in computed for name in whole), reason)
                break

    names = list(dict.fromkeys(name for _, whole in computed for name in whole))
    if outside := [*variables_with_data(function), *dict.fromkeys(files)]:
        trial.doubts = dict.fromkeys(names, f"the function takes data from {_names(outside)}, and not only its frame")
    outcomes = [Outcome("critical", sentence) for sentence in trial.leaks.values()]
    doubts = {name: reason for name, reason in trial.doubts.items() if name not in trial.leaks}
    for reason in dict.fromkeys(doubts.values()):
        unseen = _names([name for name in doubts if doubts[name] == reason])
        outcomes.append(Outcome("not checked", f"Look-ahead could not be checked in {unseen}: {reason}."))
    return outcomes or [Outcome("passed", f"No value of {_names(names)} changed on {trial.cuts} cut frames.")]


def check_variables(strategy: type) -> Outcome:
    """A notebook's class brings along the variables that it uses, and the engine cannot look into them."""
    if variables := variables_with_data(strategy):
        return Outcome(
            "not checked",
            f"Look-ahead could not be checked in the data that {strategy.__name__} takes from {_names(variables)}: "
            "compute such series in a TableStrategy, or give them as extra_data.",
        )
    return Outcome("passed", f"The variables of {strategy.__name__} hold no series.")


class _Trial:
    """Gathers the first leak and the first doubt of each column."""

    def __init__(self, function: SeriesFunction, is_thorough: bool) -> None:
        self.leaks: dict[str, str] = {}
        self.doubts: dict[str, str] = {}
        self.cuts = 0
        self._function = function
        self._times = _THOROUGH_TIMES if is_thorough else 1

    def doubt(self, names: Iterable[str], reason: str) -> None:
        for name in names:
            self.doubts.setdefault(name, reason)

    def steps(self, candles: Candles, whole: Columns, symbols: int) -> Iterator[None]:
        """Test one symbol, and pause before each cut."""
        frame = candles.frame
        unsteady = self._changed_on(frame, whole)
        self.doubt(unsteady, "a second call gave other values, so seed what is random")
        steady = {name: values for name, values in whole.items() if name not in unsteady}
        count = max((_CUTS + _CUTS_FOR_A_COLUMN * len(steady)) // symbols, _CUTS_FOR_A_SYMBOL_MIN + 2 * len(steady))

        failures: dict[int, str] = {}
        first_sound_row = len(frame) // 2
        for row in rows_to_cut_after(frame, steady, self._times * count):
            if steady.keys() <= self.leaks.keys():
                return
            yield
            try:
                cut = columns_of(self._function, frame.iloc[: row + 1])
                cut = {name: cut[name] for name in steady}
            except Exception as error:
                failures[row] = f"{error!r:.200}"
                continue
            first_sound_row = min(first_sound_row, row)
            self._compare(candles, cut, steady)
        # A function may need some rows to begin with. A later failure may be its reach for the next row.
        if (row := max(failures, default=-1)) >= first_sound_row:
            self.doubt(steady, f"the function fails on the rows up to {frame.index[row]}, with {failures[row]}")
        self._trace_sources(candles, steady)

    def _compare(self, candles: Candles, cut: Columns, whole: Columns) -> None:
        self.cuts += 1
        times = candles.frame.index
        for name, values in cut.items():
            if name in self.leaks or not (changes := differences(values, whole[name][: len(values)])).any():
                continue
            is_slight = np.abs(values - whole[name][: len(values)]) < _ROUNDING_SHARE * _usual_step(whole[name])
            rows = np.flatnonzero(changes & ~is_slight)
            if len(rows) == 0:
                self.doubt([name], "the values change a little on cut frames, which may be rounding")
                continue
            row = rows[-1]
            self.leaks[name] = (
                f'The column "{name}" looks ahead: for {candles.symbol} at {times[row]} it is {whole[name][row]:.10g}, '
                f"but {values[row]:.10g} without the rows after {times[len(values) - 1]}."
            )

    def _trace_sources(self, candles: Candles, whole: Columns) -> None:
        """Values that were computed beforehand survive every cut, so find the columns that depend on any."""
        frame = candles.frame
        times = pd.DatetimeIndex(frame.index)
        moved = self._changed_on(frame.set_axis(times + _SAME_CALENDAR), whole)
        self.doubt(moved, "the values depend on the year, so they may be looked up by date")
        if own := candles.made_by_user:
            reason = f"the values depend on columns that were made beforehand ({_names(own)})"
            for filler in (np.nan, np.random.default_rng(0).normal(size=len(frame))):
                self.doubt(self._changed_on(frame.assign(**dict.fromkeys(own, filler)), whole), reason)

    def _changed_on(self, frame: pd.DataFrame, whole: Columns) -> list[str]:
        try:
            again = columns_of(self._function, frame)
        except Exception:
            return list(whole)
        return [name for name, values in whole.items() if name not in again or differences(again[name], values).any()]


def _usual_step(values: Values) -> float:
    steps = np.abs(np.diff(values))
    return float(np.nanmedian(steps))


def _names(names: Sequence[str]) -> str:
    more = f" and {len(names) - _NAMES_MAX} more" if len(names) > _NAMES_MAX else ""
    return ", ".join(names[:_NAMES_MAX]) + more
