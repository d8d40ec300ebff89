import math

from tradeswarm import PeerMessage, Quote, Strategy


class Relay(Strategy):
    """Tells a peer when its own market moves. The peer takes a quote that is out of date, and is soon flat again."""

    def __init__(self, tells: str = "") -> None:
        self.tells = tells
        self.told = math.nan

    def on_start(self) -> None:
        if self.tells:
            self.subscribe(self.market)

    def on_quote(self, quote: Quote) -> None:
        if abs(quote.mid - self.told) > 10 * self.market.tick:
            self.send(self.tells, "move", {"old": self.told, "new": quote.mid})
        if not math.isnan(quote.mid):
            self.told = quote.mid

    def on_peer_message(self, message: PeerMessage) -> None:
        old, new = message.content["old"], message.content["new"]
        self.peers.tally("microseconds on the way", (self.now_ns - message.sent_ns) / 1000)
        price = old + math.copysign(self.market.tick, new - old)
        self.submit(self.market, side="buy" if new > old else "sell", qty=10, price=price, time_in_force="IOC")
        self.set_timer("1.5s")

    def on_timer(self, tag: int) -> None:
        self.close(self.market)
