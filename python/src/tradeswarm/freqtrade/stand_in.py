"""Answers each import of `freqtrade`, whether or not that package is installed."""

import importlib
import re
import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from functools import cache
from importlib.machinery import ModuleSpec
from importlib.util import find_spec
from pathlib import Path
from types import ModuleType

from . import informative, parameters, timeframes, trade, words
from .interface import IStrategy
from .pair_locks import PairLocks
from .provider import DataProvider
from .refusals import absent
from .wallets import DependencyException

_IS_OURS = re.compile(rb"^(?:from|import|# Written by) tradeswarm\b", re.MULTILINE)
_QTPYLIB = "freqtrade.vendor.qtpylib.indicators"
_PACKAGES = {
    **{name: name for name in ("technical", "pandas", "cachetools", "scipy")},
    **{"talib": "TA-Lib", "pandas_ta": "ft-pandas-ta", "rapidjson": "python-rapidjson"},
}
"""What comes with Freqtrade, so that its users have never had to install it, by the name that they import."""


class OperationalException(Exception):
    """Files raise it to stop the bot."""


_MEMBERS: dict[str, object] = {
    **{name: getattr(words, name) for name in ("RunMode", "TradingMode", "CandleType", "MarketDirection", "ExitType")},
    **{name: member for name, member in vars(parameters).items() if name.endswith("Parameter")},
    **{name: member for name, member in vars(timeframes).items() if name.startswith("timeframe_to_")},
    **{name: getattr(trade, name) for name in ("Trade", "Order", "stoploss_from_open", "stoploss_from_absolute")},
    **{name: getattr(informative, name) for name in ("informative", "merge_informative_pair")},
    "IStrategy": IStrategy,
    "DataProvider": DataProvider,
    "LocalTrade": trade.Trade,
    "PairLocks": PairLocks,
    "AnnotationType": absent("AnnotationType", "annotations are not drawn"),
    "OperationalException": OperationalException,
    "DependencyException": DependencyException,
    "date_minus_candles": timeframes.date_minus_candles,
}
"""Each module has them all, since Freqtrade has moved them between its modules over the years."""


class _Finder:
    def find_spec(self, name: str, path: Sequence[str] | None, target: ModuleType | None = None) -> ModuleSpec | None:
        return ModuleSpec(name, self, is_package=True) if name.partition(".")[0] == "freqtrade" else None  # type: ignore[arg-type]

    def create_module(self, spec: ModuleSpec) -> None:
        return None

    def exec_module(self, module: ModuleType) -> None:
        members = _qtpylib() if module.__name__ == _QTPYLIB else _MEMBERS
        vars(module).update(members, __all__=list(members), __getattr__=lambda name: _other(module.__name__, name))


_FINDER = _Finder()


@contextmanager
def installed(source: Path) -> Iterator[None]:
    """For the loading of any strategy's file. The stand-in stays, since a method may import later."""
    if _FINDER not in sys.meta_path and not _keeps_real_package(source):
        for name in [name for name in sys.modules if name.partition(".")[0] == "freqtrade"]:
            del sys.modules[name]
        sys.meta_path.insert(0, _FINDER)
    try:
        yield
    except ModuleNotFoundError as error:
        if error.name in _PACKAGES and ("freqtrade" in sys.modules or b"freqtrade" in source.read_bytes()):
            raise TypeError(_lack_of(error.name)) from None
        raise


def _keeps_real_package(source: Path) -> bool:
    """A strategy that was written for tradeswarm may use any part of an installed Freqtrade."""
    return _IS_OURS.search(source.read_bytes()) is not None and find_spec("freqtrade") is not None


def _lack_of(name: str) -> str:
    return f"the file needs {name}, which comes with Freqtrade and not with tradeswarm: pip install {_PACKAGES[name]}"


def _qtpylib() -> dict[str, object]:
    """Empty without `technical`, since many files import it and never use it."""
    try:
        module = importlib.import_module("technical.qtpylib")
    except ModuleNotFoundError as error:
        if not str(error.name).startswith("technical"):
            raise
        return {}
    return {name: member for name, member in vars(module).items() if not name.startswith("_")}


@cache
def _other(module: str, name: str) -> object:
    if name.startswith("_"):
        raise AttributeError(name)
    if module == _QTPYLIB:
        if sys.modules.get("technical"):
            raise AttributeError(f"qtpylib has no {name}")
        raise TypeError(f"qtpylib.{name}: {_lack_of('technical')}")
    if module == "freqtrade" or module.startswith("freqtrade.vendor"):
        return importlib.import_module(f"{module}.{name}")
    return absent(f"{module}.{name}", "only what strategies import from freqtrade.strategy is here")
