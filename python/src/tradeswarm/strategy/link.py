"""What the engine has told one strategy, and the way to ask it for more."""

import json
from random import Random
from typing import Any, TypeVar

from .indicator import number
from .indicators import Indicators
from .pipe import Pipe, camel, fields, plain
from .state import check_json, restored
from .values import Adjustment, Bar, Fill, Holding, Market, Order, OrderEvent

_Report = TypeVar("_Report", Fill, Order, OrderEvent)
_HOLDING_DETAILS = ("stop_qty", "entry_ms", "bars_held", "entries", "best_price", "tag", "gain")


class Link:
    def __init__(self, pipe: Pipe, setup: Any) -> None:
        self.name: str = setup["name"]
        self.markets = tuple(Market(*row) for row in setup["markets"])
        self.market: Market = self.markets[setup["market"]]
        self.indicators = Indicators(self.call)
        self.state: dict[str, Any] = {}
        self.plots: list[tuple[str, float | None]] = []
        self.streams: dict[str, Random] = {}
        self._pipe = pipe
        self._event: Any = None
        self._state_text = "{}"
        self._histories: dict[tuple[str, str | None], list[Bar]] = {}

    @property
    def event(self) -> Any:
        self.check_turn()
        return self._event

    def check_turn(self) -> None:
        if self.indicators._is_computing:
            raise RuntimeError("the function of a series can read only its bar and other series")
        if self._event is None:
            raise RuntimeError("the account, state and models are there only in handlers: use on_start, not __init__")

    def begin(self, event: Any) -> None:
        self._event, self.plots = event, []
        if event["name"] == "start":
            self.indicators._start(event["event"]["lines"])
        self.indicators._update(event["indicators"])
        if "state" in event:
            self._state_text = event["state"]
            self.state = restored(self.state, json.loads(self._state_text), set())

    def end(self) -> dict[str, object]:
        is_warming_up, self._event = self._event["isWarmingUp"], None
        reply: dict[str, object] = {"plots": self.plots} if self.plots else {}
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
        if name != "series" or not self.indicators._is_computing:
            self.check_turn()
        if not self._pipe.is_mine:
            raise RuntimeError("call the engine from the handler's own thread")
        for each in given:
            check_json(each, name)
        return self._pipe.ask({"call": [camel(name), *given]})

    def command(self, name: str, *given: object) -> Any:
        """Orders are off in the warm-up, where their amounts may still be NaN."""
        if self.event["isWarmingUp"]:
            return 0
        self._event["hasOrders"] = True
        return self.call(name, *given)

    def holding(self, symbol: str) -> Holding:
        row = self.event["holdings"].get(symbol) or self.call("holding", symbol)
        qty, entry_price, value, stop, profit, *details = row
        holding = Holding(number(qty), number(entry_price), number(value), stop, profit)
        if details:
            vars(holding).update(zip(_HOLDING_DETAILS, details, strict=True))
            holding.gain = number(holding.gain)
        return holding

    def history(self, symbol: str, count: int | None, interval: str | None) -> list[Bar]:
        """The engine sends only the bars that are not here yet, in pages."""
        bars = self._histories.setdefault((symbol, interval), [])
        while True:
            page = self.call("history", symbol, fields(count=count, interval=interval))
            del bars[: len(bars) - page["keep"]]
            bars.extend(map(self.bar, page["rows"]))
            if page["isWhole"]:
                return bars[len(bars) - page["count"] :]

    def bar(self, row: list[Any]) -> Bar:
        market, open_ms, close_ms, *amounts, adjustment = row[:9]
        adjustment = adjustment and Adjustment(*(adjustment[name] for name in Adjustment._fields))
        market = self.markets[market] if isinstance(market, int) else Market(*market)
        bar = Bar._make((market, open_ms, close_ms, *map(float, amounts), adjustment))
        if len(row) > 9:
            bar.funding_rate = float(row[9])
        return bar

    def report(self, kind: type[_Report], given: dict[str, Any]) -> _Report:
        given["market"] = self.markets[given["market"]]
        return kind._make(given.get(camel(name)) for name in kind._fields)
