"""A table's class with its parameters, and the calls of its function."""

from collections.abc import Mapping
from typing import Any

from ..strategy.advisers import advisers_of
from ..strategy.books import Books
from ..strategy.loading import check_parameters, handlers_of
from ..strategy.models import models_of
from ..strategy.pipe import fields
from ..strategy.state import check_json
from ..strategy.values import Bars
from .candles import Candles, Cut, Numbers
from .signals import Signals
from .strategy import TableStrategy
from .weights import weights_of
from .words import words_of

_HISTORY_BARS = 500
_ONLY_FOR_SIGNALS = ("size", "exits", "exits_only_in_profit")
_NEEDS_HANDLERS = "derive from Strategy instead"


class Table:
    def __init__(self, kind: type[TableStrategy], parameters: Mapping[str, object]) -> None:
        check_parameters(kind, parameters)
        self.kind: type = kind
        self.parameters = parameters
        self.strategy: Any = object.__new__(kind)
        kind.__init__(self.strategy, **parameters)
        self.has_weights = has_weights(kind)
        self.window = max(kind.bars.history or _HISTORY_BARS, (kind.bars.warm_up or 0) + 1)
        """How many bars a desk gives it."""
        self._check_settings()

    def description(self) -> dict[str, object]:
        """As the engine's MadeTable."""
        strategy = self.strategy
        terms = {name: getattr(strategy, name) for name in (*_ONLY_FOR_SIGNALS, "tolerance")}
        for name, value in terms.items():
            check_json(value, name)
        if not isinstance(strategy.size, Mapping):
            raise TypeError(f'size: expected a dict such as {{"equity": "25%"}}, found {strategy.size!r}')
        words = words_of(self.kind) | {each for each in self.parameters.values() if isinstance(each, str)}
        return {"terms": fields(**{**terms, "exits": strategy.exits or None}), "words": sorted(words)}

    def signals(self, candles: Candles, cut: Cut) -> Signals:
        returned = self._call(self.strategy.signals, cut)
        return Signals(returned, cut, candles.markets[0], refuses_near_misses=self.strategy._refuses_near_misses)

    def weights(self, candles: Candles, cut: Cut) -> Numbers:
        return weights_of(self._call(self.strategy.weights, cut), cut, candles.symbols)

    def _call(self, function: Any, cut: Cut) -> object:
        vars(self.strategy)["_shared_columns"] = cut.shared
        try:
            return function(cut.own_frame())
        finally:
            del vars(self.strategy)["_shared_columns"]

    def _check_settings(self) -> None:
        name = type(self.strategy).__name__
        if "bars" in vars(self.strategy):
            raise TypeError(f"{name}: bars counts only in the class, not in __init__: allow for the longest variant")
        unused = _ONLY_FOR_SIGNALS if self.has_weights else ("tolerance",)
        for setting in unused:
            if getattr(self.strategy, setting) != getattr(TableStrategy, setting):
                own, other = ("weights", "signals") if self.has_weights else ("signals", "weights")
                raise TypeError(f"{name}: {setting} is for a table with {other}, and this one has {own}")


def has_weights(kind: type[TableStrategy]) -> bool:
    return callable(getattr(kind, "weights", None))


def check_class(kind: type[TableStrategy]) -> None:
    """Refuse what a table would otherwise ignore."""
    name = kind.__name__
    functions = [each for each in ("signals", "weights") if callable(getattr(kind, each, None))]
    if len(functions) != 1:
        raise TypeError(f"{name}: expected a method signals or weights, found {'both' if functions else 'neither'}")
    if not isinstance(kind.bars, Bars):
        raise TypeError(f'bars: expected settings such as Bars(interval="1h"), found {kind.bars!r}')
    if handlers := handlers_of(kind):
        raise TypeError(f"{name}: a table has no handlers, found {handlers[0]}: {_NEEDS_HANDLERS}")
    if advisers_of(kind):
        raise TypeError(f"{name}: a table has no advisers: {_NEEDS_HANDLERS}")
    if models_of(kind):
        raise TypeError(f"{name}: a table has no engine's models: load yours in __init__, or {_NEEDS_HANDLERS}")
    if isinstance(kind.books, Books):
        raise TypeError(f"{name}: a table reads candles, and no order books: {_NEEDS_HANDLERS}")
    advice_by_setting = {
        "watch": "give that market's candles with --extra-data",
        "intervals": "make longer bars from its candles with resample",
        "preload": "bars.history sets how many it gets",
        **({} if has_weights(kind) else {"symbols": "with signals, it trades each symbol that it is given"}),
    }
    for setting, advice in advice_by_setting.items():
        if getattr(kind.bars, setting) is not None:
            raise TypeError(f"{name}: a table has no bars.{setting}: {advice}")
