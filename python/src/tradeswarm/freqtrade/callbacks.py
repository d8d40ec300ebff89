"""Refuses a file whose callbacks would have an effect in Freqtrade, since none of them is called here."""

import dis
from collections.abc import Iterator
from types import CodeType, FunctionType

from .fates import BOT_METHODS, CALLBACKS, FREQAI_METHODS, OWN_STOPLOSS, Argument
from .interface import IStrategy
from .refusals import NEEDS_HANDLERS, NO_FREQAI, OTHER_CANDLES, refuse

_WITHOUT_EFFECT = ("RESUME", "NOP", "COPY_FREE_VARS", "RETURN_VALUE", "EXTENDED_ARG")
_COMPUTED = object()


def check_methods(kind: type[IStrategy]) -> None:
    for names in (("populate_entry_trend", "populate_buy_trend"), ("populate_exit_trend", "populate_sell_trend")):
        if not any(overrides(kind, name) for name in names):
            raise TypeError(f"{kind.__name__}: expected the method {names[0]}, found none")
    if "freqai" in names_in(kind) and any(overrides(kind, name) for name in FREQAI_METHODS):
        refuse("self.freqai", NO_FREQAI)


def check_callbacks(strategy: IStrategy) -> None:
    kind = type(strategy)
    found = [name for name in _working_callbacks(kind) if _is_switched_on(strategy, name)]
    found += [name for name in BOT_METHODS if overrides(kind, name)]
    if found == ["leverage"]:
        refuse("callback leverage", "take it out of the file, and give --leverage")
    if found:
        raise TypeError(
            f"Freqtrade's callbacks are not supported, and {kind.__name__} has {', '.join(found)}: "
            f"take {'it' if len(found) == 1 else 'them'} out of the file, or {NEEDS_HANDLERS}"
        )


def check_other_candles(strategy: IStrategy) -> None:
    """The call itself is refused too, but a desk would get that far only at its first close."""
    kind = type(strategy)
    if "get_pair_dataframe" in names_in(kind, "populate_") and overrides(kind, "informative_pairs"):
        steps = {step.opname for step in dis.get_instructions(kind.informative_pairs)}
        if not steps <= {*_WITHOUT_EFFECT, "BUILD_LIST"}:
            refuse("self.dp.get_pair_dataframe, with informative_pairs,", OTHER_CANDLES)


def switched_off_callbacks(strategy: IStrategy) -> list[str]:
    return [name for name in _working_callbacks(type(strategy)) if not _is_switched_on(strategy, name)]


def trails_by_callback(strategy: IStrategy) -> bool:
    """Freqtrade's own `custom_stoploss` returns `stoploss`, which then counts from each new price."""
    kind = type(strategy)
    return bool(strategy.use_custom_stoploss) and (
        not overrides(kind, "custom_stoploss") or _result_of(getattr(kind, "custom_stoploss")) == OWN_STOPLOSS  # noqa: B009
    )


def overrides(kind: type[IStrategy], name: str) -> bool:
    return getattr(kind, name, None) is not getattr(IStrategy, name, None)


def names_in(kind: type[IStrategy], prefix: str = "") -> set[str]:
    """The attributes, globals and texts that the file's methods mention, or only those whose names begin so."""
    owners = [owner for owner in kind.__mro__ if owner is not IStrategy]
    methods = [member for owner in owners for name, member in vars(owner).items() if name.startswith(prefix)]
    return {name for method in methods if isinstance(method, FunctionType) for name in _names_of(method.__code__)}


def _names_of(code: CodeType) -> Iterator[str]:
    yield from code.co_names
    for constant in code.co_consts:
        if isinstance(constant, str):
            yield constant
        elif isinstance(constant, CodeType):
            yield from _names_of(constant)


def _working_callbacks(kind: type[IStrategy]) -> list[str]:
    own = {name: getattr(kind, name) for name in CALLBACKS if overrides(kind, name)}
    # Some files keep a number under the name `leverage`, which a bot on a spot market never calls.
    return [name for name in own if callable(own[name]) and _result_of(own[name]) not in CALLBACKS[name].idle_results]


def _is_switched_on(strategy: IStrategy, callback: str) -> bool:
    switch = CALLBACKS[callback].switch
    return switch is None or bool(getattr(strategy, switch))


def _result_of(method: object) -> object:
    """The constant or the `Argument` that a method returns, if it does nothing else."""
    if not isinstance(method, FunctionType):
        return _COMPUTED
    steps = [step for step in dis.get_instructions(method) if step.opname not in _WITHOUT_EFFECT]
    match [(step.opname, step.argval) for step in steps]:
        case [("LOAD_CONST" | "LOAD_COMMON_CONSTANT" | "LOAD_SMALL_INT", constant)]:
            return constant
        case [("LOAD_FAST" | "LOAD_FAST_BORROW", name)]:
            return Argument(name)
        case [("LOAD_FAST" | "LOAD_FAST_BORROW", name), ("LOAD_ATTR", attribute)]:
            return Argument(f"{name}.{attribute}")
    return _COMPUTED
