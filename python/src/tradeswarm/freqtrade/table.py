"""Wraps a Freqtrade file's class in a TableStrategy."""

from pathlib import Path
from typing import Any, ClassVar

import pandas as pd

from ..strategy.values import Bars
from ..tables.strategy import TableStrategy
from .callbacks import check_methods
from .differences import differences_of, note
from .exits import exits_of, size_of
from .fates import HONOURED, NAMED_IF_DIFFERENT
from .hyperopt_file import read_hyperopt_file
from .interface import IStrategy
from .settings import CONFIG_PARAMETERS, Configured, number_in
from .signals import signals_of
from .timeframes import interval_of

_HISTORY_BARS = 1_000
"""Beyond the warm-up. Freqtrade's live bot has about so many candles, too."""


class FreqtradeTable(TableStrategy):
    _as_written: ClassVar[Configured]
    _changed_as_written: ClassVar[set[str]]
    _passed_over: ClassVar[list[str]]
    _refuses_near_misses = False
    _history_setting = "startup_candle_count"
    _time_zone = "UTC"

    def __init__(self, **parameters: object) -> None:
        self._configured = self._as_written.variant(parameters)
        strategy = self._configured.strategy
        self.size = size_of(strategy)
        self.exits = exits_of(strategy)
        self.exits_only_in_profit = bool(strategy.exit_profit_only)
        # What the user is told and has accepted is worked out from the file as it is written.
        for setting in _changed_trades(self._configured) - self._changed_as_written - parameters.keys():
            raise TypeError(f"{setting} would differ from Freqtrade only with these parameters: put them into the file")

    def signals(self, candles: pd.DataFrame) -> dict[str, Any]:
        configured = self._configured
        quote = candles.attrs["quote"]
        if quote and quote != configured.strategy.stake_currency:
            configured = self._configured = configured.variant(configured.given, quote)
        configured.apply_values()
        return signals_of(configured.strategy, candles)

    def _is_plotted(self, column: str) -> bool:
        plots = self._configured.strategy.plot_config or {}
        panels = [plots.get("main_plot", {}), *plots.get("subplots", {}).values()]
        return not any(panels) or any(column in panel for panel in panels)

    @classmethod
    def _parameter_names(cls) -> list[str]:
        return [*cls._as_written.parameters, *CONFIG_PARAMETERS]

    @classmethod
    def _declared(cls) -> dict[str, Any]:
        cls._as_written.apply_values()
        differences = differences_of(cls._as_written.strategy)
        if (hyperopt := cls._as_written.hyperopt) is not None:
            differences.append(note(hyperopt.name, "its values take the place of the file's, as in Freqtrade"))
        if cls._passed_over:
            text = f"it runs because it is named like the file, and {', '.join(cls._passed_over)} does not"
            differences.append(note(cls.__name__, text))
        parameters = [
            # Protections are not applied, and hyperopt leaves their space out by default.
            {"name": name, "values": each.searched(), "isSearched": bool(each.optimize) and space != "protection"}
            for name, each in cls._as_written.parameters.items()
            for space in [each.space_under(name)]
        ]
        return {"freqtrade": {"interval": cls.bars.interval, "parameters": parameters, "differences": differences}}


def table_of(kind: type[IStrategy], source: Path, passed_over: list[str]) -> type[FreqtradeTable]:
    """Takes the class, the file that was read, and the names of its other strategies."""
    check_methods(kind)
    as_written = Configured(kind, read_hyperopt_file(source, kind.__name__), {})
    strategy = as_written.strategy
    interval = interval_of(strategy.timeframe) if getattr(strategy, "timeframe", None) else None
    warm_up = int(number_in("startup_candle_count", strategy.startup_candle_count, "a count such as 30", low=-1))
    members = {
        "__module__": kind.__module__,
        "_code": _code_of(kind),
        "_as_written": as_written,
        "bars": Bars(interval, warm_up or None, _HISTORY_BARS + warm_up),
        "_passed_over": passed_over,
        "_changed_as_written": _changed_trades(as_written),
        "desk": getattr(kind, "desk", None),
        "size": size_of(strategy),
        "exits": exits_of(strategy),
    }
    return type(kind.__name__, (FreqtradeTable,), members)


def _changed_trades(configured: Configured) -> set[str]:
    configured.apply_values()
    return {each["setting"] for each in differences_of(configured.strategy) if each["changesTrades"]}


def _code_of(kind: type[IStrategy]) -> type:
    """What the checks search for data from elsewhere. Hyperopt's many long numbers would pass for such data."""
    members = {
        name: member
        for owner in reversed(kind.__mro__[: kind.__mro__.index(IStrategy)])
        for name, member in vars(owner).items()
        if callable(member) or not (name.startswith("__") or isinstance(member, int | float) or _is_setting(name))
    }
    return type(kind.__name__, (), {**members, "__module__": kind.__module__})


def _is_setting(name: str) -> bool:
    return name in (*HONOURED, *NAMED_IF_DIFFERENT) or name.endswith("_params")
