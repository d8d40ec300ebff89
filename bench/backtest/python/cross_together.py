from tradeswarm import Bar, Strategy


class CrossTogether(Strategy):
    """The rule of sma-cross.ts, with one instance for all markets."""

    def __init__(self) -> None:
        sma = self.indicators.sma
        self.means = {market.symbol: (sma(20, market=market), sma(50, market=market)) for market in self.markets}
        self.is_long = dict.fromkeys(self.means, False)

    def on_bars(self, bars: list[Bar]) -> None:
        for bar in bars:
            symbol = bar.market.symbol
            fast, slow = self.means[symbol]
            if self.is_long[symbol] == (fast.value > slow.value + 1e-6) or self.is_warming_up:
                continue
            self.is_long[symbol] = not self.is_long[symbol]
            self.submit(bar.market, side="buy" if self.is_long[symbol] else "sell", qty=1, order_type="market")
