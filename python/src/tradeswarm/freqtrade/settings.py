"""Makes the object of a Freqtrade file's class, with the values that Freqtrade would give it."""

import math
from collections.abc import Mapping
from numbers import Real
from typing import Any

from .callbacks import check_callbacks, check_other_candles
from .fates import OLD_SPELLINGS
from .hyperopt_file import HyperoptFile
from .interface import CandleType, Config, IStrategy, RunMode, TradingMode
from .parameters import parameters_of
from .refusals import refusals_kept

CONFIG_PARAMETERS = ("stake_amount", "stoploss")
"""Settings that `--set` takes, because many users have them only in their config.json."""
_CONFIG_KEYS = (
    *("timeframe", "stake_currency", "stake_amount", "max_open_trades", "stoploss", "minimal_roi", "trailing_stop"),
    *("startup_candle_count", "use_exit_signal", "exit_profit_only", "order_types"),
)


class Configured:
    """One variant of a file's strategy."""

    def __init__(
        self,
        kind: type[IStrategy],
        hyperopt: HyperoptFile | None,
        given: Mapping[str, object],
        quote: str | None = None,
    ) -> None:
        self.hyperopt = hyperopt
        self.given = given
        # Code that runs before the parameters are loaded sees their defaults, and not those of the variant before.
        for parameter in parameters_of(object.__new__(kind)).values():
            parameter.value = parameter.default
        config = _config_of(kind, quote)
        with refusals_kept():
            self.strategy = strategy = kind(config)
            vars(strategy).setdefault("config", config)
            for name, value in (hyperopt.settings() if hyperopt else {}).items():
                _override(strategy, name, value)
            for old, new in OLD_SPELLINGS.items():
                if hasattr(strategy, old):
                    _override(strategy, new, getattr(strategy, old))
            if not hasattr(strategy, "timeframe") and hasattr(strategy, "ticker_interval"):
                strategy.timeframe = strategy.ticker_interval
            strategy.stake_currency = config["stake_currency"]
            for name in given.keys() & CONFIG_PARAMETERS - parameters_of(strategy).keys():
                vars(strategy)[name] = given[name]
                if isinstance(getattr(kind, name, None), property):
                    raise TypeError(f"{name}: {kind.__name__} computes it in a property, so it cannot be set")
            config.update({key: getattr(strategy, key) for key in _CONFIG_KEYS if hasattr(strategy, key)})
            strategy.bot_start()
        self.parameters = parameters_of(strategy)
        self._values = {name: self._value_of(name) for name in self.parameters}
        self.apply_values()
        if isinstance(strategy.minimal_roi, Mapping) and all(str(age).isdigit() for age in strategy.minimal_roi):
            _override(strategy, "minimal_roi", {int(age): gain for age, gain in strategy.minimal_roi.items()})
        check_callbacks(strategy)
        check_other_candles(strategy)

    def variant(self, given: Mapping[str, object], quote: str | None = None) -> Configured:
        return Configured(type(self.strategy), self.hyperopt, given, quote)

    def apply_values(self) -> None:
        """All variants share the class's parameters, which a file may also keep in a list or read from the class."""
        for name, value in self._values.items():
            self.parameters[name].value = value

    def _value_of(self, name: str) -> Any:
        given, hyperopt = self.given, self.hyperopt
        parameter = self.parameters[name]
        if name in given:
            return parameter.chosen(name, given[name])
        space = parameter.space_under(name) or ""
        stored = {
            **getattr(self.strategy, f"{space}_params", {}),
            **(hyperopt.spaces.get(space, {}) if hyperopt else {}),
        }
        return parameter.loaded(stored[name]) if parameter.load and name in stored else parameter.value


def number_in(name: str, value: object, expected: str, low: float = -math.inf, high: float = math.inf) -> float:
    """A setting's value, which must lie between the bounds."""
    if isinstance(value, bool) or not isinstance(value, Real) or not low < float(value) < high:
        raise TypeError(f"{name}: expected {expected}, found {value!r}")
    return float(value)


def slots_of(strategy: IStrategy) -> int | None:
    """`max_open_trades`, if it is a limit."""
    if strategy.max_open_trades in (None, -1, math.inf):
        return None
    return int(number_in("max_open_trades", strategy.max_open_trades, "a count above 0, or -1", low=0.99))


def _config_of(kind: type[IStrategy], quote: str | None) -> Config:
    mode = "futures" if kind.can_short else "spot"
    config = Config(strategy=kind.__name__, runmode=RunMode.BACKTEST, dry_run=True)
    config.update(trading_mode=TradingMode(mode), candle_type_def=CandleType(mode))
    config.update({key: getattr(kind, key) for key in _CONFIG_KEYS if hasattr(kind, key)})
    config["stake_currency"] = quote or kind.stake_currency
    return config


def _override(strategy: IStrategy, name: str, value: object) -> None:
    member = getattr(type(strategy), name, None)
    if not isinstance(member, property) or member.fset is not None:
        setattr(strategy, name, value)
