# Connors' RSI(2): above the average of 200 days, buy when the RSI of two days closes below 5.
# Sell when the price closes above its average of five days. There is no stop.
#
# The rule is from Larry Connors, "Short Term Trading Strategies That Work" (2008), chapter 9, as told at
#   moshferatu.dev/moshferatu/ninjatrader, strategies/2-period-rsi/README.md
# Connors trades funds of shares such as SPY, at the close. This trades at the next price, with all its equity.
from tradeswarm import Bar, Bars, Strategy


class Connors(Strategy):
    bars = Bars(interval="1d")

    def __init__(self, oversold: float = 5, trend_days: int = 200, exit_days: int = 5) -> None:
        self.oversold = oversold
        self.rsi = self.indicators.rsi(2)
        self.trend = self.indicators.sma(trend_days)
        self.recent = self.indicators.sma(exit_days)

    def on_bar(self, bar: Bar) -> None:
        qty = self.holding(self.market).qty
        if qty == 0 and bar.close > self.trend.value and self.rsi.value < self.oversold:
            self.target({self.market.symbol: 1})
        elif qty > 0 and bar.close > self.recent.value:
            self.close(self.market)
