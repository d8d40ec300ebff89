"""What the engine has told one strategy, and the way to ask it for more."""

import json
import math
from collections.abc import Iterator
from datetime import datetime, timedelta, timezone
from random import Random
from typing import Any, TypeVar

from .books import Book, book_of
from .indicator import number
from .indicators import Indicators
from .pipe import Pipe, camel, fields, plain, value_of
from .state import check_json, restored
from .stretch import BAR_WIDTH, Row, Stretches, as_in_json
from .values import Adjustment, Bar, Fill, Holding, Market, Order, OrderEvent, name_of

_Report = TypeVar("_Report", Fill, Order, OrderEvent)
_FLAT_ROW = [0, 0, 0, None, None]
_FLAT = (0.0, 0.0, 0.0, None, None)
_make_tuple = tuple.__new__
"""A named tuple's own constructor is written in Python, and takes several times as long."""


class Link:
    def __init__(self, pipe: Pipe, setup: Any) -> None:
        self.name: str = setup["name"]
        self.markets = tuple(Market(*row) for row in setup["markets"])
        self.market: Market = self.markets[setup["market"]]
        self._only_venue = self.market.venue if len({each.venue for each in self.markets}) == 1 else None
        self.indicators = Indicators(self.call, self.name_of)
        self.state: dict[str, Any] = {}
        self.plots: list[tuple[str, float | None]] = []
        self.streams: dict[str, Random] = {}
        self._pipe = pipe
        self._stretches = Stretches()
        self._event: Any = None
        self._origin: datetime | None = None
        self._has_commanded = False
        self._ladders: list[dict[str, object]] = []
        self._state_text = "{}"
        self._histories: dict[tuple[str, str | None], list[Bar]] = {}
        self._stretch_histories: dict[str, list[Bar]] = {}
        """Those at its own interval that were fetched during the present stretch, with the bars played since."""

    @property
    def event(self) -> Any:
        self.check_turn()
        return self._event

    @property
    def may_have_orders(self) -> bool:
        self.check_turn()
        return self._has_commanded or bool(self._event["hasOrders"])

    def name_of(self, market: Market | str) -> str:
        return name_of(market, self._only_venue)

    def market_of(self, row: int | list[Any]) -> Market:
        """A market that is not among its own is spelt out."""
        return self.markets[row] if isinstance(row, int) else Market(*row)

    def now_ns(self) -> int:
        """Events between bars bring their time along."""
        return int(self.event["nowNs"] if "nowNs" in self.event else self.call("now"))

    def now(self) -> datetime:
        if self._origin is None:
            self._origin = datetime.fromtimestamp(0, timezone.utc) + timedelta(milliseconds=self.call("origin"))
        return self._origin + timedelta(microseconds=self.now_ns() // 1000)

    def check_turn(self) -> None:
        if self.indicators._is_computing:
            raise RuntimeError("the function of a series can read only its bar and other series")
        if self._event is None:
            raise RuntimeError("the account, state and models are there only in handlers: use on_start, not __init__")

    def begin(self, event: Any) -> None:
        self._event, self.plots = event, []
        self._has_commanded = False
        if event["name"] == "start":
            self.indicators._start(event["event"]["lines"])
        self.indicators._update(event["indicators"])
        self._stretch_histories.clear()
        stretch = event.pop("stretch", None)
        self.indicators._set_new_rows(stretch and stretch["newRows"])
        if event["name"] == "bars":
            self._stretches.begin(stretch, self.indicators._row_width)
        if "state" in event:
            self._state_text = event["state"]
            self.state = restored(self.state, json.loads(self._state_text), set())

    def play_stretch(self, event: Any) -> Iterator[Bar]:
        """Begin the handler of each bar in the stretch that came with this event. `end` must follow each."""
        for row, account in self._stretches.play():
            self._event = event
            self.plots = []
            self._has_commanded = False
            self.indicators._advance(row)
            if account is not None:
                (held,) = event["holdings"].values()
                event["equity"], held[2], entry_ms, bars_held, best_price, held[11] = account
                held[6] = as_in_json(entry_ms)
                held[7] = int(bars_held)
                held[9] = as_in_json(best_price)
            for bars in self._stretch_histories.values():
                bars.append(self._stretch_bar(row))
            yield self._stretch_bar(row)

    def _stretch_bar(self, row: Row) -> Bar:
        open_ms, close_ms, first, high, low, close, volume, funding_rate = row[:BAR_WIDTH]
        items = (self.market, as_in_json(open_ms), as_in_json(close_ms), first, high, low, close, volume, None)
        bar = _make_tuple(Bar, items)
        if not math.isnan(funding_rate):
            bar.funding_rate = funding_rate
        return bar

    def end(self) -> dict[str, object]:
        is_warming_up, self._event = self._event["isWarmingUp"], None
        reply: dict[str, object] = {"plots": self.plots} if self.plots else {}
        if self.indicators._crossings:
            reply["crossings"] = self.indicators._take_crossings()
        if self._ladders:
            reply["ladders"] = self._take_ladders()
        if self._state_text == "{}" and self.state == {}:
            return reply
        try:
            check_json(self.state, "state")
        except ValueError as error:
            if not is_warming_up:
                raise
            # An indicator that is not ready leaves NaN. That is no mistake unless the engine wants to keep this state.
            self._state_text = ""
            return {**reply, "stateProblem": str(error)}
        text = json.dumps(self.state, default=plain, separators=(",", ":"))
        if text != self._state_text:
            reply["state"] = self._state_text = text
        return reply

    def call(self, name: str, *given: object) -> Any:
        if name not in ("series", "texts") or not self.indicators._is_computing:
            self.check_turn()
        self._check_thread()
        for each in given:
            check_json(each, name)
        reply: dict[str, object] = {"call": [camel(name), *given]}
        if self.indicators._crossings:
            reply["crossings"] = self.indicators._take_crossings()
        if self._ladders:
            reply["ladders"] = self._take_ladders()
        result = self._pipe.exchange(reply)
        if "endsStretch" in result:
            self._stretches.end()
        return value_of(result)

    def command(self, name: str, *given: object) -> Any:
        """Orders are off in the warm-up, where their amounts may still be NaN."""
        if self.event["isWarmingUp"]:
            return 0
        self._has_commanded = True
        return self.call(name, *given)

    def _check_thread(self) -> None:
        if not self._pipe.is_mine:
            raise RuntimeError("call the engine from the handler's own thread")

    def books_event(self, call: str) -> Any:
        if "books" not in self.event:
            raise ValueError(f'{call} is for strategies on order books: add books = Books(every="100ms") to the class')
        return self._event

    def book(self, symbol: str) -> Book:
        return book_of(self.books_event("book")["books"].get(symbol) or self.call("book", symbol))

    def state_ladder(self, **ladder: object) -> None:
        """It goes with the next message, and so keeps its place among the calls."""
        self._check_thread()
        self._ladders.append(ladder)

    def _take_ladders(self) -> list[dict[str, object]]:
        ladders = self._ladders
        self._ladders = []
        return ladders

    def holding(self, symbol: str) -> Holding:
        self.check_turn()
        row = self._event["holdings"].get(symbol) or self.call("holding", symbol)
        if row == _FLAT_ROW:
            return _make_tuple(Holding, _FLAT)
        qty, entry_price, value, stop, profit, *details = row
        holding = _make_tuple(Holding, (number(qty), number(entry_price), number(value), stop, profit))
        if details:
            holding.stop_qty, holding.entry_ms, holding.bars_held, holding.entries = details[:4]
            holding.best_price, holding.tag, gain = details[4:]
            holding.gain = number(gain)
        return holding

    def history(self, symbol: str, count: int | None, interval: str | None) -> list[Bar]:
        """The engine sends only the bars that are not here yet, in pages."""
        self.check_turn()
        known = self._stretch_histories.get(symbol, []) if interval is None else []
        # A count beyond those that the engine has served may be one that it refuses, or warns of.
        if known and type(count) is int and 0 < count <= len(self._histories[symbol, None]):
            return known[-count:]
        bars = self._histories.setdefault((symbol, interval), [])
        while True:
            page = self.call("history", symbol, fields(count=count, interval=interval))
            del bars[: len(bars) - page["keep"]]
            bars.extend(map(self.bar, page["rows"]))
            if page["isWhole"]:
                break
        if interval is None and self._stretches.is_running:
            self._stretch_histories[symbol] = bars.copy()
        return bars[len(bars) - page["count"] :]

    def bar(self, row: list[Any]) -> Bar:
        market, open_ms, close_ms, first, high, low, close, volume, adjustment = row[:9]
        adjustment = adjustment and Adjustment(*(adjustment[name] for name in Adjustment._fields))
        market = self.markets[market] if isinstance(market, int) else Market(*market)
        bar = _make_tuple(
            Bar,
            (market, open_ms, close_ms, float(first), float(high), float(low), float(close), float(volume), adjustment),
        )
        if len(row) > 9:
            bar.funding_rate = float(row[9])
        return bar

    def report(self, kind: type[_Report], given: dict[str, Any]) -> _Report:
        given["market"] = self.markets[given["market"]]
        return kind._make(given.get(camel(name)) for name in kind._fields)
