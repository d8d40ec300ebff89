from tradeswarm import Books, Strategy


class HedgedMaker(Strategy):
    """Quotes a coin around its perpetual's price, and hedges each fill there. `edge_bp` must cover both legs' fees."""

    books = Books(every="100ms", levels=1)

    def __init__(self, value: float = 200, edge_bp: float = 2, value_max: float = 2000) -> None:
        if len(self.markets) != 2:
            raise ValueError("this maker needs one symbol at two exchanges: spot, then its perpetual")
        self.spot, self.perp = self.markets
        self.value = value
        self.edge_bp = edge_bp
        self.value_max = value_max
        self.basis: float | None = None

    def on_start(self) -> None:
        self.hedge(self.spot, self.perp, slippage="0.1%", within="5s")

    def on_book(self) -> None:
        perp = self.book(self.perp)
        if abs(perp.mid / self.book(self.spot).mid - 1) > 0.5:
            raise ValueError("this maker needs both markets in one unit")
        # The usual gap between the two markets, averaged over about 30 seconds.
        gap = self.book(self.spot).mid - perp.mid
        self.basis = gap if self.basis is None else self.basis + (gap - self.basis) / 300
        edge = perp.mid * self.edge_bp / 10_000
        qty = self.value / perp.mid
        has_room = self.holding(self.spot).qty * perp.mid + self.value <= self.value_max
        # The desk cuts the ask to the coins that the strategy holds.
        bids = [(perp.bid + self.basis - edge, qty)] if has_room else []
        self.quote(self.spot, bids=bids, asks=[(perp.ask + self.basis + edge, qty)], tolerance="0.5bp")
