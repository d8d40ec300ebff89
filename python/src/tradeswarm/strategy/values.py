"""What a strategy declares and receives. Times are milliseconds since 1970 UTC."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from typing import Literal, NamedTuple, NoReturn, TypedDict

Side = Literal["buy", "sell"]
OrderType = Literal["limit", "market", "stop", "stopLimit"]
Amount = float | str
"""A number is rounded: a price to the nearest tick, a quantity down to the lot. Text must fit the grid exactly."""

_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
make_tuple = tuple.__new__
"""A named tuple's own constructor is written in Python, and takes several times as long."""
FLAT = (0.0, 0.0, 0.0, None, None)
"""The items of a holding without a position."""


@dataclass(frozen=True)
class Bars:
    """A strategy's settings. docs/reference/strategies.md has their meanings and defaults."""

    interval: str | None = None
    warm_up: int | None = None
    history: int | None = None
    intervals: Sequence[str] | None = None
    symbols: Sequence[str] | None = None
    state_version: int | None = None
    watch: Sequence[str] | None = None
    preload: int | None = None


class _TargetLevel(TypedDict):
    at: Amount


class Target(_TargetLevel, total=False):
    """A partial exit `at` a price, or at a gain such as "1%". Without a `share` it takes all that is left."""

    share: float
    then_stop: Literal["entry"]


class Exits(TypedDict, total=False):
    """Percentages and durations are text, such as "2%" and "2d". docs/reference/exits.md has the rules."""

    stop_price: Amount
    stop_loss: str
    profit_price: Amount
    take_profit: str | Mapping[str, str]
    targets: Sequence[Target]
    trail: Amount
    trail_after: str
    after_fees: bool
    hold_max: str


ExitPart = Literal[
    "stop_price",
    "stop_loss",
    "profit_price",
    "take_profit",
    "targets",
    "trail",
    "trail_after",
    "after_fees",
    "hold_max",
]


class Market(NamedTuple):
    symbol: str
    venue: str
    base: str
    quote: str
    tick: float
    lot: float
    multiplier: float


class Adjustment(NamedTuple):
    """After a split, dividend or roll, an earlier price is `price * factor + shift`, and a quantity `qty * split`."""

    factor: float
    shift: float
    split: float


class _BarTuple(NamedTuple):
    market: Market
    open_ms: int
    close_ms: int
    open: float
    high: float
    low: float
    close: float
    volume: float
    adjustment: Adjustment | None


class Bar(_BarTuple):
    funding_rate: float | None = None
    """The last funding rate paid before the close. It is not among the items of the tuple."""
    funding_paid: float | None = None
    """The sum of the funding rates paid within the bar: 0 if none was, and None where they are not known."""

    @property
    def close_time(self) -> datetime:
        return _EPOCH + timedelta(milliseconds=self.close_ms)


class _HoldingTuple(NamedTuple):
    qty: float
    entry_price: float
    value: float
    stop_price: float | None
    profit_price: float | None


class Holding(_HoldingTuple):
    """`qty` and `value` are negative when short, and `gain` is a fraction, after fees.

    Programs unpack it into five values, so the other fields are attributes only.
    """

    stop_qty: float = 0.0
    entry_ms: int | None = None
    bars_held: int = 0
    entries: int = 0
    best_price: float | None = None
    tag: str | None = None
    gain: float = 0.0


class Trade(NamedTuple):
    """A position from its first entry until it was closed."""

    side: Literal["long", "short"]
    entry_ms: int
    exit_ms: int
    net: float
    """What it has made in all, in the account's currency: its profit in `trades.csv`."""
    exit_reason: str
    tag: str | None
    funding: float
    """The funding and interest that it has paid; negative if received."""
    dividends: float
    """The dividends that it has received; negative if a short position has paid them."""

    @property
    def profit(self) -> NoReturn:
        """An AttributeError would let `getattr(trade, "profit", 0)` hide every loss."""
        raise TypeError("trades: a trade has no profit: read net, which is its result after all costs")

    def to_dict(self) -> dict[str, object]:
        """All values by name."""
        return self._asdict()


class Order(NamedTuple):
    id: int
    market: Market
    side: Side
    order_type: OrderType
    price: float | None
    trigger_price: float | None
    qty: float
    filled_qty: float
    leaves_qty: float
    tag: str | None


class Fill(NamedTuple):
    """`exit`, such as "stop" or "takeProfit", is set if no order of the strategy's made it."""

    market: Market
    order_id: int
    side: Side
    price: float
    qty: float
    leaves_qty: float
    fee: float
    liquidity: Literal["maker", "taker", "auction"]
    tag: str | None
    exit: str | None


class OrderEvent(NamedTuple):
    """Any news of an order but a fill: `status` is "accepted", "denied", "rejected", "canceled" and so on."""

    market: Market
    order_id: int
    status: str
    reason: str
    side: Side
    price: float
    qty: float
    leaves_qty: float
    tag: str | None


def name_of(market: Market | str, only_venue: str | None) -> str:
    """What the engine calls it. `only_venue` is that of all the strategy's markets, if they have the same."""
    if isinstance(market, Market):
        return market.symbol if market.venue == only_venue else f"{market.symbol}@{market.venue.lower()}"
    if not isinstance(market, str):
        raise TypeError(f"expected a market or its symbol, found {market!r}")
    return market
