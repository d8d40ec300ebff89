"""The twin of every-series.ts."""

from tradeswarm import Bar, Bars, Strategy


class EverySeries(Strategy):
    bars = Bars(watch=["B"], preload=4)

    def __init__(self) -> None:
        self.lead = self.indicators.price(market="B", source="hl2")
        self.ratio = self.indicators.series("ratio", lambda bar: bar.close / self.lead.previous)
        self.bands = self.indicators.bollinger(2, 1, source=self.ratio, sample=True)
        self.roof = self.indicators.sma(2, source=self.bands.line("upper"))

    def on_bar(self, bar: Bar) -> None:
        if self.is_warming_up:
            return
        gap = 2 * self.roof - self.bands.ago(2).lower + self.history("B", 1)[0].close
        self.state.setdefault("gaps", []).append(gap + (bar.funding_rate or 0))
        self.plot("gap", self.state["gaps"][-1])
        self.plot("roof", self.roof)
        if self.ratio.crossed_above(self.bands) and self.ratio.previous <= self.bands.previous:
            self.buy(bar.market, qty=1)
        elif self.ratio.crossed_below(2):
            self.close(bar.market)
