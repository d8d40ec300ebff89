"""What a Freqtrade file's callbacks see of a position and its orders."""

import json
from dataclasses import dataclass
from datetime import UTC, datetime
from types import SimpleNamespace
from typing import Any, ClassVar, NoReturn

from ..strategy.pipe import plain
from ..strategy.values import Adjustment, Bar
from .pairs import assets_of
from .refusals import refuse

_NOT_KEPT = (
    *("adjust_stop_loss", "adjust_min_max_rates", "interest_rate", "exchange", "strategy", "timeframe", "trading_mode"),
    *("amount_requested", "close_rate_requested", "fee_open_cost", "fee_close_cost", "fee_open_currency"),
    *("fee_close_currency", "funding_fee_running", "stoploss_last_update_utc", "sl_orders", "exit_order_status"),
    *("calc_close_trade_value", "recalc_trade_from_orders", "set_liquidation_price", "get_custom_data_entry"),
    *("contract_size", "amount_precision", "price_precision", "to_json", "update_trade", "close", "borrowed"),
)
"""Members of Freqtrade's trades that these lack."""
_NOT_KEPT_OF_ORDERS = (
    *("ft_pair", "symbol", "trade", "ft_trade_id", "funding_fee", "ft_fee_base", "stop_price", "to_json"),
    "to_ccxt_object",
)
_NO_DATABASE = "there is no database of trades: call Trade.get_trades_proxy"


def time_of(time_ms: float) -> datetime:
    return datetime.fromtimestamp(time_ms / 1000, UTC)


def _alias(name: str) -> Any:
    return property(lambda self: getattr(self, name))


@dataclass
class Order:
    """Orders trade at the market, so a callback sees only those that have filled."""

    order_id: str
    side: str
    price: float
    amount: float
    ft_order_tag: str | None
    time_ms: int
    leverage: float

    status, order_type, ft_is_open = "closed", "market", False
    remaining = safe_remaining = safe_fee_base = 0.0
    ft_order_side = _alias("side")
    average = safe_price = safe_placement_price = ft_price = _alias("price")
    filled = safe_filled = safe_amount = safe_amount_after_fee = ft_amount = _alias("amount")
    order_date_utc = order_date = order_filled_date = order_update_date = _alias("order_filled_utc")
    safe_cost = _alias("cost")
    stake_amount_filled = _alias("stake_amount")

    @property
    def id(self) -> int:
        """The engine's number of the order, or 0 for a position that was found and not ordered."""
        return int(self.order_id.removesuffix(self.side) or 0)

    @property
    def order_filled_utc(self) -> datetime:
        return time_of(self.time_ms)

    @property
    def cost(self) -> float:
        return self.price * self.amount

    @property
    def stake_amount(self) -> float:
        return self.cost / self.leverage

    def __getattr__(self, name: str) -> NoReturn:
        if name in _NOT_KEPT_OF_ORDERS:
            refuse(f"order.{name}", "an order has only its side, price, amount, time and tag")
        raise AttributeError(f"an order has no {name}")


class Trades:
    """The positions of one strategy."""

    def __init__(self) -> None:
        self.open: dict[str, Trade] = {}
        """By pair."""
        self.closed: list[Trade] = []
        """In the order in which they were closed."""
        self.closed_by_pair: dict[str, list[Trade]] = {}
        self.count = 0

    def add_closed(self, trade: Trade) -> None:
        self.closed.append(trade)
        self.closed_by_pair.setdefault(trade.pair, []).append(trade)


class _Lists(type):
    """What a file asks of the class `Trade`. It is about the strategy whose code is running."""

    _present: Trades

    def get_trades_proxy(
        cls,
        *,
        pair: str | None = None,
        is_open: bool | None = None,
        open_date: datetime | None = None,
        close_date: datetime | None = None,
    ) -> list[Trade]:
        trades = cls._present
        found = [] if is_open else list(trades.closed_by_pair.get(pair, ()) if pair else trades.closed)
        if is_open in (None, True):
            found += [each for each in trades.open.values() if not pair or each.pair == pair]
        if open_date:
            found = [each for each in found if each.open_date > open_date]
        if close_date:
            found = [each for each in found if each.close_date and each.close_date > close_date]
        return found

    def get_open_trades(cls) -> list[Trade]:
        return list(cls._present.open.values())

    def get_open_trade_count(cls) -> int:
        return len(cls._present.open)

    def total_open_trades_stakes(cls) -> float:
        return sum(each.stake_amount for each in cls._present.open.values())

    def get_total_closed_profit(cls) -> float:
        return sum(each.realized_profit for each in cls._present.closed)

    def __getattr__(cls, name: str) -> NoReturn:
        if name.startswith("_"):
            raise AttributeError(name)
        refuse(f"Trade.{name}", _NO_DATABASE)


class Trade(metaclass=_Lists):
    """Profits are after the entry's rate of fees on both sides, and ratios are those of the stake, as in Freqtrade."""

    _present: ClassVar[Trades] = Trades()

    has_open_orders = has_open_sl_orders = False
    open_orders = open_sl_orders = open_orders_ids = ()
    open_order_id = liquidation_price = None
    buy_tag = _alias("enter_tag")
    sell_reason = _alias("exit_reason")
    open_date = _alias("open_date_utc")
    close_date_utc = _alias("close_date")
    fee_close = _alias("fee_open")
    open_rate_requested = _alias("open_rate")
    stoploss_or_liquidation = _alias("stop_loss")
    has_open_position = _alias("is_open")
    nr_of_successful_buys = _alias("nr_of_successful_entries")
    nr_of_successful_sells = _alias("nr_of_successful_exits")
    safe_base_currency = _alias("base_currency")
    safe_quote_currency = _alias("stake_currency")

    def __init__(self, number: int, pair: str, side: int, leverage: float, tag: str | None, open_ms: int) -> None:
        self.id = number
        self.pair = pair
        self.base_currency, self.stake_currency = assets_of(pair)
        self.side = side
        """1 for long, and -1 for short."""
        self.is_short = side < 0
        self.trade_direction = "short" if side < 0 else "long"
        self.entry_side, self.exit_side = ("sell", "buy") if side < 0 else ("buy", "sell")
        self.leverage = leverage
        self.enter_tag = tag
        self.open_ms = open_ms
        self.open_date_utc = time_of(open_ms)
        self.orders: list[Order] = []
        self.amount = self.open_rate = self.fee_open = self.max_stake_amount = self.realized_profit = 0.0
        self.max_rate = self.min_rate = 0.0
        self.funding_fees = 0.0
        """Positive if it has received them."""
        self.stop_loss = self.stop_loss_pct = self.initial_stop_loss = self.initial_stop_loss_pct = 0.0
        self.is_stop_loss_trailing = False
        self.exit_reason: str | None = None
        self._data: dict[str, Any] = {}

    @property
    def is_open(self) -> bool:
        return self.exit_reason is None

    @property
    def stake_amount(self) -> float:
        return self.amount * self.open_rate / self.leverage

    @property
    def open_trade_value(self) -> float:
        return self.amount * self.open_rate * (1 + self.side * self.fee_open)

    @property
    def date_last_filled_utc(self) -> datetime:
        return self.orders[-1].order_filled_utc

    @property
    def date_entry_fill_utc(self) -> datetime:
        return self.open_date_utc

    @property
    def close_date(self) -> datetime | None:
        return None if self.is_open else self.date_last_filled_utc

    @property
    def close_rate(self) -> float | None:
        return None if self.is_open else self.orders[-1].price

    @property
    def close_profit_abs(self) -> float | None:
        return None if self.is_open else self.realized_profit

    @property
    def close_profit(self) -> float | None:
        return None if self.is_open else self.realized_profit / self._invested()

    @property
    def nr_of_successful_entries(self) -> int:
        return len(self.select_filled_orders(self.entry_side))

    @property
    def nr_of_successful_exits(self) -> int:
        return len(self.select_filled_orders(self.exit_side))

    def calc_profit_ratio(self, rate: float, amount: float | None = None, open_rate: float | None = None) -> float:
        fee = self.side * self.fee_open
        return round(
            self.side * (rate * (1 - fee) / ((open_rate or self.open_rate) * (1 + fee)) - 1) * self.leverage, 8
        )

    def calc_profit(self, rate: float, amount: float | None = None, open_rate: float | None = None) -> float:
        fee = self.side * self.fee_open
        return self.side * (amount or self.amount) * (rate * (1 - fee) - (open_rate or self.open_rate) * (1 + fee))

    def calculate_profit(self, rate: float, amount: float | None = None, open_rate: float | None = None) -> Any:
        profit = self.calc_profit(rate, amount, open_rate)
        total = profit + self.realized_profit
        return SimpleNamespace(
            profit_abs=profit,
            profit_ratio=self.calc_profit_ratio(rate, amount, open_rate),
            total_profit=total,
            total_profit_ratio=total / self._invested(),
        )

    def calc_close_rate_for_roi(self, target_roi: float) -> float:
        fee = self.side * self.fee_open
        return self.open_rate * (1 + fee) * (1 + self.side * target_roi / self.leverage) / (1 - fee)

    def select_filled_orders(self, order_side: str | None = None) -> list[Order]:
        return [each for each in self.orders if order_side in (None, each.side)]

    def select_filled_or_open_orders(self) -> list[Order]:
        return list(self.orders)

    def select_order(
        self, order_side: str | None = None, is_open: bool | None = None, only_filled: bool = False
    ) -> Order | None:
        return None if is_open else next(reversed(self.select_filled_orders(order_side)), None)

    def get_custom_data(self, key: str, default: Any = None) -> Any:
        return self._data.get(key, default)

    def get_all_custom_data(self) -> list[Any]:
        return [SimpleNamespace(cd_key=key, value=value) for key, value in self._data.items()]

    def set_custom_data(self, key: str, value: Any) -> None:
        """The value goes through JSON at once, so that a backtest reads what a desk would after a restart."""
        self._data[str(key)] = json.loads(json.dumps(value, default=plain))

    def delete_custom_data(self, key: str | None = None) -> None:
        self._data = {name: value for name, value in self._data.items() if key not in (None, name)}

    def take_fill(self, fill: Order) -> Order:
        """Return the order that the fill is a part of."""
        if fill.side == self.entry_side:
            self.open_rate = (self.open_rate * self.amount + fill.cost) / (self.amount + fill.amount)
            self.amount += fill.amount
            self.max_stake_amount += fill.stake_amount
        else:
            self.realized_profit += self.calc_profit(fill.price, fill.amount)
            self.amount -= fill.amount
        for order in self.orders:
            if order.order_id == fill.order_id:
                order.price = (order.cost + fill.cost) / (order.amount + fill.amount)
                order.amount += fill.amount
                return order
        self.orders.append(fill)
        return fill

    def pay_funding(self, bar: Bar) -> None:
        """The candle's rates count at its opening, on what was held just before that."""
        amount = self.amount
        for order in self.orders:
            if order.time_ms >= bar.open_ms:
                amount -= order.amount if order.side == self.entry_side else -order.amount
        self.funding_fees -= self.side * amount * bar.open * (bar.funding_paid or 0)

    def restate(self, adjustment: Adjustment) -> None:
        """After a split, a dividend or a roll, so that its prices can be compared with those that follow."""
        for name in ("open_rate", "max_rate", "min_rate", "stop_loss", "initial_stop_loss"):
            if price := getattr(self, name):
                setattr(self, name, price * adjustment.factor + adjustment.shift)
        self.amount *= adjustment.split

    def saved(self) -> dict[str, Any]:
        """As JSON. Its own data is a text, since that may hold NaN."""
        orders = [list(vars(each).values()) for each in self.orders]
        made = [self.id, self.pair, self.side, self.leverage, self.enter_tag, self.open_ms]
        figures = [getattr(self, name) for name in _SAVED]
        funding = {"funding": self.funding_fees} if self.funding_fees else {}
        return {"made": made, "figures": figures, "orders": orders, "data": json.dumps(self._data), **funding}

    def _invested(self) -> float:
        return self.max_stake_amount * (1 + self.side * self.fee_open)

    def __getattr__(self, name: str) -> NoReturn:
        if name in _NOT_KEPT:
            refuse(f"trade.{name}", "a trade has only its prices, orders, profit, stop and own data")
        raise AttributeError(f"a trade has no {name}")

    def __repr__(self) -> str:
        return f"Trade(id={self.id}, pair={self.pair}, amount={self.amount:g}, open_rate={self.open_rate:g})"


_SAVED = (
    *("amount", "open_rate", "fee_open", "max_stake_amount", "realized_profit", "max_rate", "min_rate", "stop_loss"),
    *("stop_loss_pct", "initial_stop_loss", "initial_stop_loss_pct", "is_stop_loss_trailing", "exit_reason"),
)
"""Desks store the values in this order."""


def restored_trade(saved: dict[str, Any]) -> Trade:
    trade = Trade(*saved["made"])
    vars(trade).update(zip(_SAVED, saved["figures"], strict=True), _data=json.loads(saved["data"]))
    trade.funding_fees = saved.get("funding", 0.0)
    trade.orders = [Order(*each) for each in saved["orders"]]
    return trade


def stoploss_from_absolute(
    stop_rate: float, current_rate: float, is_short: bool = False, leverage: float = 1.0
) -> float:
    """What `custom_stoploss` returns for a stop at that price. 0, which changes nothing, if the price is past it."""
    if current_rate == 0:
        return 1
    distance = (stop_rate - current_rate if is_short else current_rate - stop_rate) / current_rate
    return leverage * min(max(distance, 0.0), 1.0)


def stoploss_from_open(
    open_relative_stop: float, current_profit: float, is_short: bool = False, leverage: float = 1.0
) -> float:
    """What `custom_stoploss` returns for a stop at that profit."""
    step = (-1 if is_short else 1) / leverage
    return stoploss_from_absolute(1 + step * open_relative_stop, 1 + step * current_profit, is_short, leverage)
