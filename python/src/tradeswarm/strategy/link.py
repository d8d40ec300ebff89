"""What the engine has told one strategy, and the way to ask it for more."""

import json
from datetime import UTC, datetime, timedelta
from random import Random
from typing import Any

from .books import Book, book_of
from .histories import Histories
from .indicator import number
from .indicators import Indicators
from .pipe import Pipe, camel, plain, value_of
from .state import bytes_of, check_json, restored
from .turns import Turn
from .values import FLAT, Adjustment, Bar, Fill, Holding, Market, Order, OrderEvent, make_tuple, name_of

_FLAT_ROW = [0, 0, 0, None, None]
_NEVER_MS = 2**53
_PACKED: dict[str, Any] = {"holdings": {}}
"""Stands for the event of a packed turn."""
_encode_state = json.JSONEncoder(default=plain, separators=(",", ":")).encode


class Link:
    def __init__(self, pipe: Pipe, setup: Any) -> None:
        self.name: str = setup["name"]
        self.markets = tuple(Market(*row) for row in setup["markets"])
        self.market: Market = self.markets[setup["market"]]
        self.values_min: dict[Market, float] = dict(zip(self.markets, setup.get("valuesMin", ()), strict=False))
        """For a Freqtrade file: the least that an order must be worth at the exchange, or 0."""
        self._only_venue = self.market.venue if len({each.venue for each in self.markets}) == 1 else None
        self.indicators = Indicators(self.call, self.name_of)
        self.state: dict[str, Any] = {}
        self.plots: list[tuple[str, float | None]] = []
        self.streams: dict[str, Random] = {}
        self._pipe = pipe
        self.ends_turns = False
        """Whether the engine must speak after the present turn."""
        self.rested_until_ms: int | None = None
        """The last close that the engine has passed over since the handler before this one."""
        self._rest_ms: float | None = None
        self.posts_commands = False
        """Whether commands go with the next message. They then return 0, and one that is refused fails the strategy."""
        self.posted: list[list[object]] = []
        self._turn = Turn(self.markets)
        self._places = {self.name_of(market): place for place, market in enumerate(self.markets)}
        self._event: Any = None
        self._origin: datetime | None = None
        self._has_commanded = False
        self._ladders: list[dict[str, object]] = []
        self._state_text = "{}"
        self._state_bytes: bytes | None = None
        """The state when it was last found to be what the engine has."""
        self._histories = Histories(self.call, self.bar, self._turn)

    @property
    def event(self) -> Any:
        self.check_turn()
        return self._event

    @property
    def turn(self) -> Turn:
        self.check_turn()
        return self._turn

    @property
    def may_have_orders(self) -> bool:
        return self.turn.has_orders or self._has_commanded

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
            self._origin = datetime.fromtimestamp(0, UTC) + timedelta(milliseconds=self.call("origin"))
        return self._origin + timedelta(microseconds=self.now_ns() // 1000)

    def check_turn(self) -> None:
        if self.indicators._is_computing:
            raise RuntimeError("the function of a series can read only its bar and other series")
        if self._event is None:
            raise RuntimeError("the account, state and models are there only in handlers: use on_start, not __init__")

    def begin(self, event: Any) -> None:
        self._event, self.plots = event, []
        self._has_commanded = False
        self.rested_until_ms = event.get("restedUntilMs")
        turn = self._turn
        turn.is_warming_up = event["isWarmingUp"]
        turn.has_orders = event["hasOrders"]
        turn.equity = number(event["equity"])
        turn.cash = number(event["cash"])
        turn.bar_count = 0
        if event["name"] == "start":
            self.indicators._start(event["event"]["lines"])
        self.indicators._update(event["indicators"])
        if "state" in event:
            self._take_state(event["state"])

    def begin_turn(self, numbers: list[float], at: int, note: Any) -> tuple[list[Bar], int]:
        """Begin the handler of a packed turn. Return its bars, and where the next turn begins."""
        self._event, self.plots = _PACKED, []
        self._has_commanded = self.ends_turns = False
        turn = self._turn
        bars = turn.read(numbers, at, note)
        self.rested_until_ms = note and note.get("restedUntilMs")
        indicators = self.indicators
        indicators._numbers = numbers
        indicators._first = turn.series_at
        indicators._knows_new_rows = True
        if self._histories.followed:
            self._histories.on_turn(bars)
        if note is not None and "state" in note:
            self._take_state(note["state"])
        return bars, turn.series_at + indicators._width

    def _take_state(self, text: str) -> None:
        self._state_text = text
        self._state_bytes = None
        self.state = restored(self.state, json.loads(text), set())

    def rest_until(self, time_ms: float) -> None:
        """Have a backtest pass over the closes up to that time, unless another handler runs before."""
        self._rest_ms = min(time_ms, _NEVER_MS)
        self.ends_turns = True

    def end(self) -> dict[str, object]:
        self._event = None
        reply: dict[str, object] = {"plots": self.plots} if self.plots else {}
        if self.indicators._crossings:
            reply["crossings"] = self.indicators._take_crossings()
        if self._ladders:
            reply["ladders"] = self._take_ladders()
        if self.posted:
            reply["commands"], self.posted = self.posted, []
        if self._rest_ms is not None:
            reply["restsUntilMs"], self._rest_ms = self._rest_ms, None
        if self._state_text != "{}" or self.state != {}:
            self._add_state(reply)
        return reply

    def _add_state(self, reply: dict[str, object]) -> None:
        """Most handlers leave it as it was, which its bytes show much sooner than its JSON."""
        state_bytes = bytes_of(self.state)
        if state_bytes is not None and state_bytes == self._state_bytes:
            return
        try:
            check_json(self.state, "state")
        except ValueError as error:
            if not self._turn.is_warming_up:
                raise
            # An indicator that is not ready leaves NaN. That is no mistake unless the engine wants to keep this state.
            self._state_text = ""
            self._state_bytes = None
            reply["stateProblem"] = str(error)
            return
        self._state_bytes = state_bytes
        text = _encode_state(self.state)
        if text != self._state_text:
            reply["state"] = self._state_text = text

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
        if self.posted:
            reply["commands"], self.posted = self.posted, []
        result = self._pipe.exchange(reply)
        if "endsTurns" in result:
            self.ends_turns = True
        return value_of(result)

    def command(self, name: str, *given: object) -> Any:
        """Orders are off in the warm-up, where their amounts may still be NaN."""
        if self.turn.is_warming_up:
            return 0
        self._has_commanded = True
        if not self.posts_commands:
            return self.call(name, *given)
        self.posted.append([camel(name), *given])
        self.ends_turns = True
        return 0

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
        place = self._places.get(symbol)
        if place is not None and (packed := self._turn.holding(place)) is not None:
            return packed
        row = self._event["holdings"].get(symbol) or self.call("holding", symbol)
        if row == _FLAT_ROW:
            return make_tuple(Holding, FLAT)
        qty, entry_price, value, stop, profit, *details = row
        holding = make_tuple(Holding, (number(qty), number(entry_price), number(value), stop, profit))
        if details:
            holding.stop_qty, holding.entry_ms, holding.bars_held, holding.entries = details[:4]
            holding.best_price, holding.tag, gain = details[4:]
            holding.gain = number(gain)
        return holding

    def history(self, symbol: str, count: int | None, interval: str | None) -> list[Bar]:
        self.check_turn()
        return self._histories.last(symbol, self._places.get(symbol), count, interval)

    def bar(self, row: list[Any]) -> Bar:
        market, open_ms, close_ms, first, high, low, close, volume, adjustment = row[:9]
        adjustment = adjustment and Adjustment(*(adjustment[name] for name in Adjustment._fields))
        market = self.markets[market] if isinstance(market, int) else Market(*market)
        bar = make_tuple(
            Bar,
            (market, open_ms, close_ms, float(first), float(high), float(low), float(close), float(volume), adjustment),
        )
        if len(row) > 9:
            bar.funding_rate = float(row[9])
        if len(row) > 10:
            bar.funding_paid = float(row[10])
        return bar

    def report[Report: (Fill, Order, OrderEvent)](self, kind: type[Report], given: dict[str, Any]) -> Report:
        given["market"] = self.markets[given["market"]]
        return kind._make(given.get(camel(name)) for name in kind._fields)
