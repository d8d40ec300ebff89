"""Trades in one of several styles, and plots a hash of all that it can see at each bar."""

import zlib

from tradeswarm import Bar, Bars, Exits, Fill, OrderEvent, Strategy


class EveryStretch(Strategy):
    bars = Bars(interval="1h", intervals=["4h"], history=40)

    def __init__(self, style: str) -> None:
        self.style = style
        self.fast = self.indicators.ema(5)
        self.slow = self.indicators.sma(20, source="hl2")
        self.rsi = self.indicators.rsi(7)
        self.macd = self.indicators.macd(6, 13, 4)
        self.bands = self.indicators.bollinger(10, 1.5)
        self.longer = self.indicators.ema(3, interval="4h")
        self.chained = self.indicators.sma(3, source=self.macd.line("signal"))
        self.sampled = self.indicators.sma(2, source=self.rsi, interval="4h")
        self.funding = self.indicators.funding_paid() if style == "funded" else self.fast
        self.digest = 0
        self.reports: list[object] = []

    def on_fill(self, fill: Fill) -> None:
        self.reports.append((fill, self.fast.value, self.equity, self.fast.crossed_above(self.slow)))

    def on_order(self, event: OrderEvent) -> None:
        self.reports.append(event)

    def on_bar(self, bar: Bar) -> None:
        self.state["bars"] = self.state.get("bars", 0) + 1
        # In the warm-up this may be NaN, which a state cannot keep.
        self.state["slow"] = self.slow.value
        self.digest = zlib.crc32(repr(self.seen(bar)).encode(), self.digest)
        self.plot("seen", self.digest)
        self.reports.clear()
        self.trade(bar)

    def seen(self, bar: Bar) -> list[object]:
        held = self.holding(self.market)
        seen = [bar, bar.funding_rate, held, vars(held), self.equity, self.cash, self.orders, self.state, self.reports]
        for series in (self.fast, self.slow, self.macd, self.bands, self.longer, self.chained, self.sampled):
            seen += [series.is_ready, series.value, vars(series.ago(0)), vars(series.previous)]
            seen += [series.crossed_above(self.fast), series.crossed_below(self.longer), series.crossed_above(100)]
        seen += [self.is_warming_up, self.bands.upper, self.macd.crossed_below(self.macd.line("signal"))]
        seen += [self.funding.value, bar.funding_paid]
        # The engine warns of this one.
        seen.append(self.bands.line("upper").crossed_above(bar.low))
        seen += [self.history(self.market, 3), self.history(self.market, 1 + self.state["bars"] % 30)]
        if self.state["bars"] % 50 == 0:
            seen += [self.history(self.market, 2, interval="4h"), self.trades(self.market), self.random("a").random()]
        if self.style == "asking":
            seen += [self.slow.ago(5).value, self.fast.ago(35).value, self.history(self.market), self.late]
        return seen

    def trade(self, bar: Bar) -> None:
        market = self.market
        qty = self.holding(market).qty
        rises = self.fast.crossed_above(self.slow)
        falls = self.fast.crossed_below(self.slow)
        if self.style == "target":
            self.target({market.symbol: 0.5 if self.fast > self.slow else -0.5}, tolerance=0.1)
        elif self.style == "trailing" and qty == 0 and (rises or falls):
            exits = Exits(stop_loss="4%", trail="2%", trail_after="1%", targets=[{"at": "2%", "share": 0.5}])
            (self.buy if rises else self.sell)(market, equity="30%", exits=exits, tag="trend")
        elif self.style == "timed" and qty == 0 and falls:
            self.sell(market, qty=20, exits=Exits(hold_max="9h", take_profit={"0h": "6%", "5h": "1%"}))
        elif self.style == "resting" and not self.orders and (rises or falls):
            side = "buy" if qty <= 0 else "sell"
            price = bar.close * (0.98 if qty <= 0 else 1.02)
            self.submit(market, side=side, qty=10, price=price, expire_after="6h" if rises else None)
        elif self.style == "resting" and self.state["bars"] % 40 == 0:
            self.cancel_all(market)
        elif self.style in ("closing", "asking", "funded") and rises:
            self.buy(market, qty=30, at="close" if self.style == "closing" else None)
        elif self.style in ("closing", "asking", "funded") and falls and qty > 0:
            self.set_exits(market, stop_loss="1%")
            self.close(market, share=0.5)
