"""A table's class with its parameters, and the calls of its function."""

import re
import traceback
from collections.abc import Mapping
from typing import Any

import numpy as np
import pandas as pd
from numpy.typing import NDArray

from ..strategy.loading import check_parameters
from ..strategy.pipe import fields
from ..strategy.state import check_json
from .candles import Candles, Cut, Numbers
from .settings import ONLY_FOR_SIGNALS, check_instance, has_weights
from .signals import Signals
from .strategy import TableStrategy
from .weights import Weights, weights_of
from .words import words_of

_HISTORY_BARS = 500
_ACTIONS = ("dividends", "dividend", "stock splits", "splits", "split")
_TIMES = ("date", "datetime", "time", "timestamp")


class Table:
    def __init__(self, kind: type[TableStrategy], parameters: Mapping[str, object], *, is_kept: bool = False) -> None:
        """Each call gets a new instance, so that none learns from another. A desk's `is_kept` for all its closes."""
        check_parameters(kind, parameters)
        self.kind = kind
        self.parameters = parameters
        self.has_weights = has_weights(kind)
        self.window = max(kind.bars.history or _HISTORY_BARS, (kind.bars.warm_up or 0) + 1)
        """How many bars a desk gives it."""
        self.strategy = self.new_instance()
        """That of the last call."""
        self.last_whole: tuple[Candles, Signals | Numbers] | None = None
        """What the last call on all rows has given."""
        self._whole_flags: dict[Candles, NDArray[np.uint8]] = {}
        self._is_kept = is_kept
        self._is_used = False
        self._words = words_of(self.kind)
        check_instance(self.strategy, self._words)

    def new_instance(self) -> Any:
        strategy: Any = object.__new__(self.kind)
        strategy.__init__(**self.parameters)
        return strategy

    def description(self) -> dict[str, object]:
        """As the engine's MadeTable."""
        strategy = self.new_instance() if self._is_used else self.strategy
        terms = _terms_of(strategy)
        for name, value in terms.items():
            check_json(value, name)
        if not isinstance(strategy.size, Mapping):
            raise TypeError(f'size: expected a dict such as {{"equity": "25%"}}, found {strategy.size!r}')
        declared = strategy._declared()
        words = self._words | {each for each in self.parameters.values() if isinstance(each, str)}
        described = {"terms": fields(**{**terms, "exits": strategy.exits or None}), "words": sorted(words)}
        return (
            described | fields(reads=strategy._other_symbols() or None) | ({"declared": declared} if declared else {})
        )

    def signals(self, candles: Candles, cut: Cut) -> Signals:
        returned = self._call("signals", candles, cut)
        signals = Signals(returned, cut, candles.markets[0], refuses_near_misses=self.strategy._refuses_near_misses)
        if cut is candles.whole:
            self.last_whole = (candles, signals)
            self._whole_flags[candles] = signals.flags
        return signals

    def whole_flags(self, candles: Candles) -> NDArray[np.uint8]:
        """Those of `signals` on all rows, which are computed only if that has not been done."""
        if candles not in self._whole_flags:
            self.signals(candles, candles.whole)
        return self._whole_flags[candles]

    def weights(self, candles: Candles, cut: Cut) -> Weights:
        weights = weights_of(self._call("weights", candles, cut), cut, candles.symbols)
        if cut is candles.whole:
            self.last_whole = (candles, weights.rows)
        return weights

    def _call(self, method: str, candles: Candles, cut: Cut) -> object:
        if self._is_used and not self._is_kept:
            self.strategy = self.new_instance()
        self._is_used = True
        strategy = self.strategy
        terms = _terms_of(strategy)
        frame = cut.own_frame()
        vars(strategy)["_shared_columns"] = (cut.shared, frame)
        vars(strategy)["_surroundings"] = (candles.run_markets, cut)
        try:
            returned = getattr(strategy, method)(frame)
        except KeyError as error:
            if error.args and isinstance(error.args[0], str) and _is_about_column(error):
                error.args = (_no_column_text(error.args[0], cut.frame),)
            raise
        except AttributeError as error:
            if isinstance(error.obj, pd.DataFrame) and _meant_column(str(error.name), cut.frame) is not None:
                raise AttributeError(_no_column_text(str(error.name), cut.frame)).with_traceback(
                    error.__traceback__
                ) from None
            raise
        finally:
            del vars(strategy)["_shared_columns"], vars(strategy)["_surroundings"]
        for name, value in _terms_of(strategy).items():
            if value != terms[name]:
                raise TypeError(f"{method} has set self.{name}, which counts only in the class or in __init__")
        return returned


def _no_column_text(name: str, frame: pd.DataFrame) -> str:
    if (meant := _meant_column(name, frame)) is not None:
        return f"there is no column {name}: the candles call it {meant}"
    if name.lower() in _ACTIONS:
        return f"there is no column {name}: the engine applies splits and dividends, and the prices allow for them"
    if name.lower() in _TIMES:
        return f"there is no column {name}: the times are candles.index"
    return f"there is no column {name}: if it is a column of your own data, give its file with --extra-data"


def _meant_column(name: str, frame: pd.DataFrame) -> str | None:
    """The engine spells the prices in lower case, and adjusts them itself."""
    by_key = {str(each).lower(): str(each) for each in frame.columns.unique(0)}
    meant = by_key.get(name.lower()) or by_key.get(re.sub("^adj[ _]?", "", name.lower()))
    return None if meant == name else meant


def _is_about_column(error: KeyError) -> bool:
    """Whether it comes from `frame["name"]`, and not from a dictionary or the label of a row."""
    places = [
        (each.f_globals.get("__name__"), each.f_code.co_name) for each, _ in traceback.walk_tb(error.__traceback__)
    ]
    return ("pandas.core.frame", "__getitem__") in places


def _terms_of(strategy: TableStrategy) -> dict[str, object]:
    return {name: getattr(strategy, name) for name in (*ONLY_FOR_SIGNALS, "tolerance")}
