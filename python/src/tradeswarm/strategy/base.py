"""The class that a strategy derives from."""

import math
import sys
from collections.abc import Callable, Mapping, Sequence
from datetime import datetime
from functools import cached_property
from pathlib import PurePath
from random import Random
from typing import Any, ClassVar, Literal, SupportsFloat

from .advisers import Advice, advisers_of, plain_facts
from .books import Book, Books, Levels, level_rows
from .colleagues import Desk, Peers
from .content import content_text
from .events import Duration, Note, PeerMessage, Quote, Signal, duration_text, signal_fields
from .indicators import Indicators
from .link import Link
from .pipe import camel, fields
from .services import plain_json, services_of
from .state import check_json
from .values import (
    Amount,
    Bar,
    Bars,
    ExitPart,
    Exits,
    Fill,
    Holding,
    Market,
    Order,
    OrderEvent,
    OrderType,
    Side,
    Target,
    Trade,
)


class _Yielding[Value]:
    """A property that leaves a strategy free to keep an attribute of its own under the same name."""

    def __init__(self, read: Callable[[Any], Value]) -> None:
        self._read = read
        self.__doc__ = read.__doc__

    def __get__(self, strategy: object, _kind: type | None = None) -> Value:
        if strategy is None:
            raise AttributeError(self._read.__name__)
        return self._read(strategy)


class Strategy:
    """A strategy on bars, books or messages. `__init__` takes its parameters, and declares its indicators.

    Each handler is a transaction: if it raises, none of its orders leave and the saved state stays. A call that the
    engine refuses raises ValueError. docs/reference/strategies.md has the rules of each call.
    """

    bars: ClassVar[Bars] = Bars()
    books: ClassVar[Books | None] = None
    _engine_link: Link

    def __new__(cls, *_given: object, **_parameters: object) -> Strategy:
        raise TypeError(f"the engine makes a strategy: pass the class itself, as in backtest({cls.__name__}, data)")

    def on_start(self) -> None:
        """Runs at each start, with state, holdings and orders, but no bars yet."""

    def on_bar(self, bar: Bar) -> None:
        """A bar has closed. Without `on_bars`, each market gets an instance of its own."""

    def on_bars(self, bars: list[Bar]) -> None:
        """One call for each close, with the bars of all markets, by venue and then by symbol."""

    def on_book(self) -> None:
        """Runs at each `books.every`, while all its books can be trusted. If it is late, it gets only the newest."""

    def on_fill(self, fill: Fill) -> None:
        """An order or an exit has traded."""

    def on_order(self, event: OrderEvent) -> None:
        """An order was accepted, changed or refused, or has ended unfilled."""

    def on_answer(self, advice: Advice) -> None:
        """An adviser or a service has answered. Each question gets one answer."""

    def on_peer_message(self, message: PeerMessage) -> None:
        """Another agent has written to this one, or to one of its groups. Check the content: it may be any JSON."""

    def on_note(self, note: Note) -> None:
        """Another agent has published on a topic, after `listen`."""

    def on_signal(self, signal: Signal) -> None:
        """Another agent of the desk has published a signal, after `desk.follow`."""

    def on_quote(self, quote: Quote) -> None:
        """The best prices of a market, after `subscribe` or `request_quote`."""

    def on_timer(self, tag: int) -> None:
        """A timer of `set_timer` is due."""

    def migrate(self, state: Any, version: int) -> dict[str, Any]:
        """Convert a saved state whose version is not `bars.state_version`."""
        raise NotImplementedError

    @property
    def name(self) -> str:
        return self._engine_link.name

    @property
    def market(self) -> Market:
        return self._engine_link.market

    @property
    def markets(self) -> tuple[Market, ...]:
        return self._engine_link.markets

    @property
    def indicators(self) -> Indicators:
        return self._engine_link.indicators

    @property
    def state(self) -> dict[str, Any]:
        """JSON that outlasts restarts. Change it in place or assign to it."""
        self._engine_link.check_turn()
        return self._engine_link.state

    @state.setter
    def state(self, state: dict[str, Any]) -> None:
        self._engine_link.check_turn()
        self._engine_link.state = state

    @property
    def is_warming_up(self) -> bool:
        """True while past bars are played. Orders are off then, and `submit` returns 0."""
        return self._engine_link.turn.is_warming_up

    @property
    def equity(self) -> float:
        """The starting cash plus the strategy's profit, on all symbols."""
        return self._engine_link.turn.equity

    @property
    def cash(self) -> float:
        """Equity less the value of the strategy's holdings."""
        return self._engine_link.turn.cash

    @property
    def orders(self) -> list[Order]:
        """Its working orders, oldest first. Exits are part of `holding`."""
        link = self._engine_link
        return [link.report(Order, order) for order in link.call("orders")] if link.may_have_orders else []

    # Unlike a plain property, this leaves a strategy free to keep a `symbols` of its own.
    @cached_property
    def symbols(self) -> tuple[str, ...]:
        """All symbols that the strategy trades, sorted. Each instance can read `holding` and `trades` of all."""
        return tuple(self._engine_link.call("symbols"))

    @property
    def late(self) -> list[str]:
        """The symbols that have had bars, and have none at this close."""
        return list(self._engine_link.call("late"))

    @_Yielding
    def now_ns(self) -> int:
        """Nanoseconds since the run's start, by the agent's clock."""
        return self._engine_link.now_ns()

    @_Yielding
    def now(self) -> datetime:
        """The run's present time, in UTC."""
        return self._engine_link.now()

    @cached_property
    def peers(self) -> Peers:
        return Peers(self._engine_link)

    @cached_property
    def desk(self) -> Desk:
        return Desk(self._engine_link)

    def send(self, to: str, type: str, content: object = None, *, ttl: Duration | None = None) -> None:
        """Send JSON over the network to an agent, or to a group's other members. It is dropped if older than `ttl`.

        It leaves at once, even in the warm-up or if the handler raises later.
        """
        message = fields(type=type, text=content_text(content, "send: content"), ttl=duration_text(ttl, "send: ttl"))
        self._engine_link.call("send", to, message)

    def publish(self, topic: int, content: object) -> None:
        """Send JSON as a note to all other agents that listen to the topic now."""
        self._engine_link.call("publish", topic, content_text(content, "publish: content"))

    def listen(self, topic: int) -> None:
        """From now on, notes on the topic come as `on_note`."""
        self._engine_link.call("listen", topic)

    def set_timer(self, delay: Duration, tag: int = 0) -> int:
        """Call `on_timer` once, after that time. Return the number by which it can be canceled."""
        return int(self._engine_link.call("set_timer", duration_text(delay, "set_timer: delay"), tag))

    def cancel_timer(self, timer: int) -> None:
        self._engine_link.call("cancel_timer", timer)

    def subscribe(self, market: Market | str, *, every: Duration | None = None) -> None:
        """Call `on_quote` at each change of the best prices, or at most once in `every`."""
        link = self._engine_link
        link.call("subscribe", link.name_of(market), duration_text(every, "subscribe: every"))

    def unsubscribe(self, market: Market | str) -> None:
        self._engine_link.call("unsubscribe", self._engine_link.name_of(market))

    def request_quote(self, market: Market | str) -> None:
        """Call `on_quote` once."""
        self._engine_link.call("request_quote", self._engine_link.name_of(market))

    def ask(
        self, adviser: str, facts: object = None, *, tag: str | None = None, latency: Duration | None = None
    ) -> int:
        """Ask one of the class's `advisers` or `services`, and return the question's number at once.

        The answer comes to `on_answer`, and bears that number and `tag`. In simulated time it comes after `latency`,
        if that is given, however long it really takes.
        """
        advisers, services = advisers_of(type(self)), services_of(type(self))
        if advisers is None and services is None:
            raise ValueError("ask: the class has no advisers and no services")
        if self.is_warming_up:
            facts = None
        plain = plain_json(facts, "ask: request") if adviser in (services or ()) else plain_facts(facts)
        options = fields(tag=tag, latency=duration_text(latency, "ask: latency"))
        return int(self._engine_link.call("ask", adviser, plain, options))

    def holding(self, market: Market | str) -> Holding:
        return self._engine_link.holding(self._engine_link.name_of(market))

    def history(self, market: Market | str, count: int | None = None, *, interval: str | None = None) -> list[Bar]:
        """The last closed bars, oldest first. `pandas.DataFrame` takes the list as it is."""
        return self._engine_link.history(self._engine_link.name_of(market), count, interval)

    def trades(self, market: Market | str, count: int | None = None) -> list[Trade]:
        """The last closed trades, at most 100, oldest first. They outlast restarts."""
        rows = self._engine_link.call("trades", self._engine_link.name_of(market), fields(count=count))
        return [Trade._make(row) for row in rows]

    def book(self, market: Market | str) -> Book:
        """A market's order book when this handler began, without the desk's own orders."""
        return self._engine_link.book(self._engine_link.name_of(market))

    def quote(
        self, market: Market | str, *, bids: Levels = (), asks: Levels = (), tolerance: str | None = None
    ) -> bool:
        """State the post-only orders that are to rest, each as (price, qty), in place of the last call's.

        They hold for ten seconds. Return False if nothing was stated: during the warm-up, or while a book is lost.
        The engine checks the ladder later, so one that it refuses fails the strategy and cannot be caught.
        """
        link = self._engine_link
        if not link.books_event("quote")["mayQuote"]:
            return False
        check_json(tolerance, "quote: tolerance")
        caller = sys._getframe(1)
        link.state_ladder(
            place=f"{PurePath(caller.f_code.co_filename).name}:{caller.f_lineno}",
            market=link.name_of(market),
            bids=level_rows(bids, "quote: bids"),
            asks=level_rows(asks, "quote: asks"),
            tolerance=tolerance,
        )
        return True

    def buy(
        self,
        market: Market | str,
        *,
        qty: Amount | None = None,
        value: float | None = None,
        equity: str | None = None,
        risk: str | None = None,
        price: Amount | None = None,
        trigger_price: Amount | None = None,
        exits: Exits | None = None,
        tag: str | None = None,
        expire_after: str | None = None,
        reduce_only: bool | None = None,
        at: Literal["close"] | None = None,
    ) -> int:
        """Buy at the market, or with `price` as a limit, and return the order's id.

        Give one size: `qty`, `value` in money, `equity="25%"` to invest, or `risk="1%"` of equity to lose at the stop.
        With `trigger_price` it is a stop order, or with both prices a stop-limit, and sizes count from the trigger.
        With `at="close"` it waits for the next close, as do `sell`, `close`, `target` and a market order of `submit`.
        """
        size = fields(qty=qty, value=value, equity=equity, risk=risk)
        prices = fields(price=price, trigger_price=trigger_price)
        terms = fields(exits=exits, tag=tag, expire_after=expire_after, reduce_only=reduce_only, at=at)
        return int(self._engine_link.command("buy", self._engine_link.name_of(market), size | prices | terms))

    def sell(
        self,
        market: Market | str,
        *,
        qty: Amount | None = None,
        value: float | None = None,
        equity: str | None = None,
        risk: str | None = None,
        price: Amount | None = None,
        trigger_price: Amount | None = None,
        exits: Exits | None = None,
        tag: str | None = None,
        expire_after: str | None = None,
        reduce_only: bool | None = None,
        at: Literal["close"] | None = None,
    ) -> int:
        """Sell, with the options of `buy`. Beyond the position it goes short, unless it is `reduce_only`."""
        size = fields(qty=qty, value=value, equity=equity, risk=risk)
        prices = fields(price=price, trigger_price=trigger_price)
        terms = fields(exits=exits, tag=tag, expire_after=expire_after, reduce_only=reduce_only, at=at)
        return int(self._engine_link.command("sell", self._engine_link.name_of(market), size | prices | terms))

    def submit(
        self,
        market: Market | str,
        *,
        side: Side,
        qty: Amount | None = None,
        order_type: OrderType | None = None,
        price: Amount | None = None,
        exits: Exits | None = None,
        tag: str | None = None,
        signal: Signal | None = None,
        **terms: object,
    ) -> int:
        """Send an order, by default a limit order, and return its id.

        `terms` are an order's other fields, such as `trigger_price`, `reduce_only`, `expire_after` or `at`.
        An order that names a `signal` is denied once that has expired, or the market has moved too far since.
        """
        order = fields(side=side, qty=qty, order_type=order_type, price=price, exits=exits, tag=tag, **terms)
        if signal is not None:
            order["signal"] = signal_fields(signal)
        return int(self._engine_link.command("submit", self._engine_link.name_of(market), order))

    def cancel(self, market: Market | str, order_id: int) -> None:
        self._engine_link.command("cancel", self._engine_link.name_of(market), order_id)

    def cancel_all(self, market: Market | str) -> None:
        """Spares exits, the market orders of the same handler, and those that are being repeated."""
        self._engine_link.command("cancel_all", self._engine_link.name_of(market))

    def replace(self, market: Market | str, order_id: int, *, price: Amount, qty: Amount) -> None:
        """Change an order's price and its total quantity, fills included."""
        self._engine_link.command("replace", self._engine_link.name_of(market), order_id, fields(price=price, qty=qty))

    def close(
        self,
        market: Market | str,
        *,
        share: float | None = None,
        tag: str | None = None,
        at: Literal["close"] | None = None,
    ) -> int:
        """Close the position, or a share of it, at the market. Return the order's id, or 0 if there is none."""
        name = self._engine_link.name_of(market)
        return int(self._engine_link.command("close", name, fields(share=share, tag=tag, at=at)))

    def set_exits(
        self,
        market: Market | str,
        *,
        stop_price: Amount | None = None,
        stop_loss: str | None = None,
        profit_price: Amount | None = None,
        take_profit: str | Mapping[str, str] | None = None,
        targets: Sequence[Target] | None = None,
        trail: Amount | None = None,
        trail_after: str | None = None,
        after_fees: bool | None = None,
        hold_max: str | None = None,
        remove: ExitPart | Sequence[ExitPart] = (),
    ) -> bool:
        """Change the exits of the whole position. Return False if nothing was set.

        None leaves a part as it is. To take one away, name it: `remove="take_profit"`.
        """
        exits = fields(stop_price=stop_price, stop_loss=stop_loss, trail=trail, trail_after=trail_after)
        exits |= fields(profit_price=profit_price, take_profit=take_profit, targets=targets)
        exits |= fields(after_fees=after_fees, hold_max=hold_max)
        for part in [remove] if isinstance(remove, str) else remove:
            if exits.setdefault(camel(part), None) is not None:
                raise ValueError(f"set_exits: {part} is both set and removed")
        return bool(self._engine_link.command("set_exits", self._engine_link.name_of(market), exits))

    def hedge(
        self,
        market: Market | str,
        in_: Market | str | None,
        *,
        slippage: str | None = None,
        within: str | None = None,
        size: float | None = None,
    ) -> bool:
        """From now on, a position in `in_` offsets the one in `market`. None ends the rule.

        `size` is how much of `market` a quantity of 1 in `in_` stands for. By default their names tell it.

        Return False if nothing was changed: during the warm-up, or because an earlier hedge is still open.
        """
        link = self._engine_link
        terms = fields(slippage=slippage, within=within, size=size)
        if in_ is None and terms:
            raise ValueError("hedge: None ends the rule, and takes no slippage, within or size")
        options = None if in_ is None else {"in": link.name_of(in_), **terms}
        return bool(link.command("hedge", link.name_of(market), options))

    def target(
        self,
        weights: Mapping[str, float],
        *,
        tolerance: float | None = None,
        late: Literal["keep", "trade", "skip"] | None = None,
        tag: str | None = None,
        at: Literal["close"] | None = None,
    ) -> None:
        """Trade to these shares of equity. A negative one is short, and a symbol left out is closed."""
        by_symbol = {self._engine_link.name_of(market): weight for market, weight in weights.items()}
        self._engine_link.command("target", by_symbol, fields(tolerance=tolerance, late=late, tag=tag, at=at))

    def plot(self, name: str, value: SupportsFloat) -> None:
        """Record a value at this close, for charts. NaN leaves a gap."""
        self._engine_link.check_turn()
        if not isinstance(name, str):
            check_json(name, "plot: name")
        self._engine_link.plots.append((name, float(value) if math.isfinite(value) else None))

    def random(self, purpose: str) -> Random:
        """Random numbers that follow from the run's seed; always the same stream for the same purpose."""
        link = self._engine_link
        if purpose not in link.streams:
            link.streams[purpose] = Random(link.call("seed", purpose))
        return link.streams[purpose]
