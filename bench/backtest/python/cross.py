from tradeswarm import Bar, Strategy


class Cross(Strategy):
    """The rule of sma-cross.ts, with an instance for each market."""

    def __init__(self) -> None:
        self.fast = self.indicators.sma(20)
        self.slow = self.indicators.sma(50)
        self.is_long = False

    def on_bar(self, bar: Bar) -> None:
        if self.is_long == (self.fast.value > self.slow.value + 1e-6) or self.is_warming_up:
            return
        self.is_long = not self.is_long
        self.submit(bar.market, side="buy" if self.is_long else "sell", qty=1, order_type="market")
