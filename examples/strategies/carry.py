from tradeswarm import Bar, Bars, Strategy

HOUR_MS = 3_600_000


class Carry(Strategy):
    """Holds a coin and is short its perpetual while shorts are paid. Past funding promises none to come."""

    bars = Bars(interval="1h")

    def __init__(
        self, look: int = 168, costs: float = 0.004, days: float = 21, weight: float = 0.4, rise_max: float = 0.3
    ) -> None:
        if len(self.markets) != 2:
            raise ValueError("carry needs one --symbol at two exchanges: spot, then its perpetual")
        self.spot, self.perp = self.markets
        self.look, self.costs, self.days, self.weight, self.rise_max = look, costs, days, weight, rise_max
        self.funding = self.indicators.sma(look, source=self.indicators.funding_paid(market=self.perp))

    def on_start(self) -> None:
        self.hedge(self.spot, self.perp, slippage="0.2%", within="10s")

    def on_bars(self, bars: list[Bar]) -> None:
        if self.orders:
            return
        if self.holding(self.spot).qty == 0:
            # One payment may stand for eight hours, even if the bars span less.
            hours = max(8, self.look * (bars[0].close_ms - bars[0].open_ms) / HOUR_MS)
            paid_a_day = self.funding.value * self.look * 24 / hours
            # `costs` are four fees of 0.1%: two legs, in and out. Funding must earn them back within `days`.
            if paid_a_day * self.days > self.costs:
                self.buy(self.spot, value=self.weight * self.equity, tag="carry")
        elif self.holding(self.perp).gain < -self.rise_max:
            # The coin's gain is no margin for the short. The next entry is cut to what the short's exchange has left.
            self.close(self.spot, tag="rally")
        elif self.funding.value < 0:
            self.close(self.spot, tag="funding turned")
