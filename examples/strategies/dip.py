from tradeswarm import Bar, Bars, Exits, Strategy

EXITS = Exits(stop_loss="2%", take_profit="4%", trail="1%", trail_after="2%")


class Dip(Strategy):
    """Buys after a fall, with a stop and a target, and sells early if the price recovers. Try `--set oversold=25`."""

    bars = Bars(interval="1h")

    def __init__(self, oversold: float = 35, size: str = "25%") -> None:
        self.oversold = oversold
        self.size = size
        self.rsi = self.indicators.rsi(5)

    def on_bar(self, bar: Bar) -> None:
        held = self.holding(self.market)
        self.plot("gain %", 100 * held.gain)
        if held.qty == 0 and self.rsi.value < self.oversold and not self.orders:
            self.buy(self.market, equity=self.size, exits=EXITS, tag="dip")
        elif held.qty > 0 and self.rsi.value > 85:
            self.close(self.market, tag="recovered")
