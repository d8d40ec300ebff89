"""What reaches a strategy between bars. Times are nanoseconds since the run's start, as `now_ns` is."""

import math
from collections.abc import Callable
from datetime import timedelta
from typing import Any, NamedTuple

from .content import content_of
from .pipe import fields
from .values import Market, Side

Duration = str | timedelta
"""Text such as "1.5s" or "250ms", or a timedelta."""

MarketOfRow = Callable[[Any], Market]


class PeerMessage(NamedTuple):
    """`to` is the agent or group that it was sent to. Both times are by the sender's clock."""

    sender: str
    to: str
    type: str
    content: Any
    sent_ns: int
    expires_ns: int


class Note(NamedTuple):
    """What another agent has published on a topic. An agent of another desk goes by the name of that desk."""

    sender: str
    topic: int
    content: Any
    sent_ns: int


class Signal(NamedTuple):
    """Another agent's view of a market. `basis` has the quote and the features that its sender had read."""

    name: str
    sender: str
    market: Market
    side: Side
    qty: float | None
    limit_price: float | None
    horizon_ns: int
    confidence: float
    made_ns: int
    expires_ns: int
    basis: dict[str, Any]


class Quote(NamedTuple):
    """The best prices. An empty side's price is NaN, as is `last` before the first trade."""

    market: Market
    bid: float
    ask: float
    bid_qty: float
    ask_qty: float
    last: float

    @property
    def mid(self) -> float:
        return (self.bid + self.ask) / 2


def duration_text(duration: Duration | None, place: str) -> str | None:
    if isinstance(duration, timedelta):
        return f"{duration // timedelta(microseconds=1)}us"
    if duration is not None and not isinstance(duration, str):
        raise TypeError(f'{place}: expected a duration such as "1.5s", or a timedelta, found {duration!r}')
    return duration


def message_of(row: list[Any]) -> PeerMessage:
    sender, to, kind, text, sent_ns, expires_ns = row
    return PeerMessage(sender, to, kind, content_of(text), int(sent_ns), int(expires_ns))


def note_of(row: list[Any]) -> Note:
    sender, topic, text, sent_ns = row
    return Note(sender, topic, content_of(text), int(sent_ns))


def signal_of(row: list[Any], market_of: MarketOfRow) -> Signal:
    name, sender, market, *rest = row
    return Signal._make([name, sender, market_of(market), *rest])


def signal_fields(signal: Signal) -> dict[str, object]:
    """The parts of a signal by which the desk judges an order that follows it."""
    if not isinstance(signal, Signal):
        raise TypeError(f"submit: signal: expected one from on_signal or desk.signals(), found {signal!r}")
    # A desk that has run for months has times beyond 2**53.
    times = fields(horizon_ns=float(signal.horizon_ns), expires_ns=float(signal.expires_ns))
    place = fields(symbol=signal.market.symbol, venue=signal.market.venue)
    return times | place | fields(confidence=signal.confidence, basis=signal.basis)


def quote_of(row: list[Any], market_of: MarketOfRow) -> Quote:
    market, *numbers = row
    return Quote._make([market_of(market), *(math.nan if each is None else float(each) for each in numbers)])
