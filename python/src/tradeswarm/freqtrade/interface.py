"""The class that a Freqtrade file derives from, with Freqtrade's defaults, and what the file finds on `self`."""

import math
from enum import StrEnum
from typing import Any, NoReturn

from .fates import BOT_METHODS
from .refusals import NEEDS_HANDLERS, NO_FREQAI, OTHER_CANDLES, absent, refuse


def _words(name: str, words: str) -> Any:
    return StrEnum(name, words.upper())


RunMode = _words("RunMode", "live dry_run backtest hyperopt util_exchange util_no_exchange plot webserver other")
TradingMode = _words("TradingMode", "spot margin futures")
CandleType = _words("CandleType", "spot futures mark index funding_rate")
MarketDirection = _words("MarketDirection", "long short even none")


class DataProvider:
    """`self.dp`. Its mode never changes, so that a file gives the same signals on a desk as in its backtest."""

    runmode = RunMode.BACKTEST

    def send_msg(self, message: str, *, always_send: bool = False) -> None:
        """Freqtrade sends nothing in this mode either."""

    def __getattr__(self, name: str) -> NoReturn:
        if name.startswith("_"):
            raise AttributeError(name)
        refuse(f"self.dp.{name}", OTHER_CANDLES)


class Config(dict[str, Any]):
    """`self.config`, with the keys whose values are known without a config.json."""

    def __missing__(self, key: str) -> NoReturn:
        raise KeyError(f"{key}: no config.json is read, so self.config has only {', '.join(self)}")


class IStrategy:
    """It shares no name with `Strategy`, so a file may call its own attributes `size`, `exits` or `close`."""

    INTERFACE_VERSION = 3
    timeframe: str
    startup_candle_count = 0
    can_short = False
    stoploss: float
    minimal_roi: dict[Any, float] = {}  # noqa: RUF012
    trailing_stop = False
    trailing_stop_positive: float | None = None
    trailing_stop_positive_offset = 0.0
    trailing_only_offset_is_reached = False
    use_exit_signal = True
    exit_profit_only = False
    exit_profit_offset = 0.0
    ignore_roi_if_entry_signal = False
    ignore_buying_expired_candle_after = 0
    use_custom_stoploss = False
    use_custom_roi = False
    position_adjustment_enable = False
    max_entry_position_adjustment = -1
    max_open_trades = math.inf
    stake_amount: float | str = "unlimited"
    stake_currency = "USDT"
    order_types: dict[str, Any] = {  # noqa: RUF012
        **dict.fromkeys(("entry", "exit", "stoploss"), "limit"),
        "stoploss_on_exchange": False,
        "stoploss_on_exchange_interval": 60,
    }
    order_time_in_force = dict.fromkeys(("entry", "exit"), "GTC")
    process_only_new_candles = True
    disable_dataframe_checks = False
    protections: list[dict[str, Any]] = []  # noqa: RUF012
    plot_config: dict[str, Any] = {}  # noqa: RUF012
    market_direction = MarketDirection.NONE
    dp = DataProvider()
    wallets = absent("self.wallets", NEEDS_HANDLERS)

    def __init__(self, config: dict[str, Any]) -> None:
        self.config = config

    def bot_start(self, **_options: object) -> None:
        """Called once, before the first candles."""

    def populate_indicators(self, dataframe: Any, metadata: dict[str, str]) -> Any:
        return dataframe

    def populate_entry_trend(self, dataframe: Any, metadata: dict[str, str]) -> Any:
        return self.populate_buy_trend(dataframe, metadata)

    def populate_exit_trend(self, dataframe: Any, metadata: dict[str, str]) -> Any:
        return self.populate_sell_trend(dataframe, metadata)

    populate_buy_trend = populate_sell_trend = populate_indicators

    def informative_pairs(self) -> list[object]:
        return []

    def version(self) -> str | None:
        return None

    def get_strategy_name(self) -> str:
        return type(self).__name__

    def __getattr__(self, name: str) -> Any:
        if name in ("freqai", "freqai_info"):
            refuse(f"self.{name}", NO_FREQAI)
        if name in BOT_METHODS:
            refuse(f"self.{name}", NEEDS_HANDLERS)
        return object.__getattribute__(self, name)
