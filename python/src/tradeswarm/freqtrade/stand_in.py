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
from typing import NoReturn

from . import interface, parameters, timeframes
from .refusals import NEEDS_HANDLERS, OTHER_CANDLES, absent, refuse

_IS_OURS = re.compile(rb"^(?:from|import|# Written by) tradeswarm\b", re.MULTILINE)
_QTPYLIB = "freqtrade.vendor.qtpylib.indicators"
_PACKAGES = {"technical": "technical", "talib": "TA-Lib", "pandas_ta": "ft-pandas-ta", "pandas": "pandas"}
"""What comes with Freqtrade, so that its users have never had to install it, by the name that they import."""


class OperationalException(Exception):
    """Files raise it to stop the bot."""


def informative(timeframe: str, asset: str = "", *_more: object, **_options: object) -> NoReturn:
    refuse(f"@informative({', '.join(repr(each) for each in (timeframe, asset) if each)})", OTHER_CANDLES)


_MEMBERS: dict[str, object] = {
    **{name: getattr(interface, name) for name in ("IStrategy", "DataProvider", "RunMode", "TradingMode")},
    **{name: getattr(interface, name) for name in ("CandleType", "MarketDirection")},
    **{name: member for name, member in vars(parameters).items() if name.endswith("Parameter")},
    **{name: member for name, member in vars(timeframes).items() if name.startswith("timeframe_to_")},
    **{name: absent(name, NEEDS_HANDLERS) for name in ("Trade", "Order", "PairLocks", "AnnotationType")},
    **{name: absent(name, NEEDS_HANDLERS) for name in ("stoploss_from_open", "stoploss_from_absolute")},
    "merge_informative_pair": absent("merge_informative_pair", OTHER_CANDLES),
    "informative": informative,
    "OperationalException": OperationalException,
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
    return absent(f"{module}.{name}", "only the strategy's class, its parameters and the timeframes are here")
