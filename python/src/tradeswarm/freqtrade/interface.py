"""The class that a Freqtrade file derives from, with Freqtrade's defaults, and what the file finds on `self`."""

import math
from datetime import UTC, datetime
from typing import Any, NoReturn

from .fates import BOT_METHODS
from .locks import Locks
from .provider import DataProvider
from .refusals import NO_FREQAI, refuse
from .timeframes import timeframe_to_next_date
from .words import MarketDirection


class Config(dict[str, Any]):
    """`self.config`. It has no keys or tokens, nor any other setting that is not applied."""

    def __missing__(self, key: str) -> NoReturn:
        raise KeyError(f"{key}: self.config has only {', '.join(self)}")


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
    dp = DataProvider({"exchange": {"pair_whitelist": []}})
    wallets: Any = None
    _locks: Locks
    _now = datetime.fromtimestamp(0, UTC)
    """The last close."""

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

    def lock_pair(self, pair: str, until: datetime, reason: str | None = None, side: str = "*") -> None:
        self._locks.lock_pair(pair, until, reason, side=side)

    def unlock_pair(self, pair: str) -> None:
        self._locks.unlock_pair(pair, self._now)

    def unlock_reason(self, reason: str) -> None:
        self._locks.unlock_reason(reason, self._now)

    def is_pair_locked(self, pair: str, *, candle_date: datetime | None = None, side: str = "*") -> bool:
        now = timeframe_to_next_date(self.timeframe, candle_date) if candle_date else self._now
        return self._locks.is_pair_locked(pair, now, side)

    # Files call these defaults through `super()`, some with their arguments in order.

    def bot_loop_start(self, *_given: object, **_facts: object) -> Any:
        return None

    order_filled = custom_roi = custom_sell = adjust_trade_position = bot_loop_start

    def confirm_trade_entry(self, *_given: object, **_facts: object) -> bool:
        return True

    confirm_trade_exit = confirm_trade_entry

    def custom_stoploss(self, *_given: object, **_facts: object) -> float | None:
        return self.stoploss

    def custom_exit(self, *given: object, **facts: object) -> Any:
        return self.custom_sell(*given, **facts)

    def custom_stake_amount(
        self,
        pair: str,
        current_time: datetime,
        current_rate: float,
        proposed_stake: float,
        *_given: object,
        **_facts: object,
    ) -> float:
        return proposed_stake

    def leverage(self, *_given: object, **_facts: object) -> float:
        return 1.0

    def version(self) -> str | None:
        return None

    def get_strategy_name(self) -> str:
        return type(self).__name__

    def __getattr__(self, name: str) -> Any:
        if name in ("freqai", "freqai_info"):
            refuse(f"self.{name}", NO_FREQAI)
        if name in BOT_METHODS:
            refuse(f"self.{name}", "it is a part of the bot's own workings")
        return object.__getattribute__(self, name)
