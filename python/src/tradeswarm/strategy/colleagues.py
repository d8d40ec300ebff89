"""What a strategy has at `self.peers` and `self.desk`."""

from .events import Duration, PeerMessage, Signal, duration_text, signal_of
from .link import Link
from .pipe import fields
from .values import Amount, Market, Side


class Peers:
    """What a strategy knows and reports about the run's other agents."""

    def __init__(self, link: Link) -> None:
        self._link = link

    def members(self, group: str) -> list[str]:
        """The agents that a name stands for, in the scenario's order; none if it is unknown."""
        return list(self._link.call("members", group))

    def tally(self, figure: str, amount: float = 1) -> None:
        """Add to one of the agent's own figures in the run's summary."""
        self._link.call("tally", figure, amount)

    def reject(self, message: PeerMessage, reason: str) -> None:
        """Count a message as unreadable in the run's summary."""
        if not isinstance(message, PeerMessage):
            raise TypeError(f"reject: expected a message from on_peer_message, found {type(message).__name__}")
        self._link.call("reject", {"from": message.sender, "type": message.type}, reason)

    def distrust(self, peer: str, reason: str | None) -> None:
        """Show in the dashboard why the agent no longer trusts a peer. None takes it back."""
        self._link.call("distrust", peer, reason)


class Desk:
    """Signals between the agents of one desk. docs/reference/desk-signal.md has the rules."""

    def __init__(self, link: Link) -> None:
        self._link = link

    def publish(
        self,
        name: str,
        market: Market | str,
        *,
        side: Side,
        horizon: Duration,
        confidence: float,
        qty: Amount | None = None,
        limit_price: Amount | None = None,
        valid: Duration | None = None,
    ) -> None:
        """Replace this agent's signal of that name and market. It holds for `valid`, by default its `horizon`."""
        view = fields(name=name, side=side, confidence=confidence, qty=qty, limit_price=limit_price)
        times = fields(horizon=duration_text(horizon, "publish: horizon"), valid=duration_text(valid, "publish: valid"))
        self._link.call("publish_signal", self._link.name_of(market), view | times)

    def follow(self, name: str | None = None, market: Market | str | None = None) -> None:
        """From now on, other agents' signals come as `on_signal`. What is left out matches anything."""
        self._link.call("follow", self._filter(name, market))

    def signals(self, name: str | None = None, market: Market | str | None = None) -> list[Signal]:
        """The signals that hold now, oldest first."""
        return [signal_of(row, self._link.market_of) for row in self._link.call("signals", self._filter(name, market))]

    def _filter(self, name: str | None, market: Market | str | None) -> dict[str, object]:
        """A symbol means its instrument at any venue."""
        if isinstance(market, Market):
            return fields(name=name, market=fields(symbol=market.symbol, venue=market.venue))
        return fields(name=name, symbol=market)
