"""Refuses what a table's class says and the engine would otherwise ignore."""

from collections.abc import Collection

from ..strategy.advisers import advisers_of
from ..strategy.books import Books
from ..strategy.loading import handlers_of
from ..strategy.models import models_of
from ..strategy.values import Bars
from .strategy import TableStrategy

ONLY_FOR_SIGNALS = ("size", "exits", "exits_only_in_profit")
_NEEDS_HANDLERS = "derive from Strategy instead"
_LIKE_EXITS = ("exit", "stop_loss", "stoploss", "take_profit", "trail", "trailing_stop", "hold_max", "minimal_roi")
_LIKE_BARS = {"interval": "interval", "timeframe": "interval", "warm_up": "warm_up", "startup_candle_count": "warm_up"}
_LIKE_OPTIONS = ("leverage", "fee", "cash", "slippage")


def has_weights(kind: type[TableStrategy]) -> bool:
    return callable(getattr(kind, "weights", None))


def check_class(kind: type[TableStrategy]) -> None:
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
        raise TypeError(f"{name}: the engine runs no models for a table: load yours in __init__, or {_NEEDS_HANDLERS}")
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


def check_instance(strategy: TableStrategy, words: Collection[str]) -> None:
    """`words` are the names that its code reads."""
    kind = type(strategy)
    name = kind.__name__
    if "bars" in vars(strategy):
        raise TypeError(f"{name}: bars counts only in the class, not in __init__: allow for the longest variant")
    own, other = ("weights", "signals") if has_weights(kind) else ("signals", "weights")
    for setting in ONLY_FOR_SIGNALS if has_weights(kind) else ("tolerance",):
        if getattr(strategy, setting) != getattr(TableStrategy, setting):
            raise TypeError(f"{name}: {setting} is for a table with {other}, and this one has {own}")

    of_classes = {each for owner in kind.__mro__ if owner not in TableStrategy.__mro__ for each in vars(owner)}
    for attribute in sorted({*of_classes, *vars(strategy)} - set(words)):
        advice = None
        if attribute.lower() in _LIKE_EXITS and not strategy.exits and not callable(getattr(strategy, attribute)):
            of_signals = 'write exits = Exits(stop_loss="2%", take_profit="4%")'
            advice = "weights have no stops or targets" if has_weights(kind) else of_signals
        elif attribute in _LIKE_BARS and getattr(kind.bars, _LIKE_BARS[attribute]) is None:
            advice = f"write bars = Bars({_LIKE_BARS[attribute]}={getattr(strategy, attribute)!r}) in the class"
        elif attribute in _LIKE_OPTIONS and attribute in of_classes:
            advice = f"give the option --{attribute}"
        if advice is not None:
            raise TypeError(f"{name}: {attribute} is no setting of a table, and nothing reads it: {advice}")
