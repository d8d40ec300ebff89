"""Trades at random, and plots a hash of all that its instances have seen, in their order. A test adds the handlers."""

import zlib
from random import Random

from tradeswarm import Bar, Exits, Market

SHARED = {"digest": 0}


class EveryClose:
    def __init__(self, seed: int, size: float, has_function: bool) -> None:
        self.dice = Random(f"{seed} {self.market.symbol}")
        self.size = size
        self.lines = {market.symbol: self.declare(market, has_function) for market in self.markets}

    def declare(self, market: Market, has_function: bool) -> list:
        fast = self.indicators.ema(3, market=market)
        series = [fast, self.indicators.macd(4, 9, 3, market=market), self.indicators.sma(30, market=market)]
        if has_function:
            series.append(self.indicators.series("range", self.range_of, market=market))
        return series

    def range_of(self, bar: Bar) -> float:
        self.see("series", bar)
        return bar.high - bar.low

    def see(self, *things: object) -> None:
        SHARED["digest"] = zlib.crc32(repr((self.market.symbol, things)).encode(), SHARED["digest"])

    def hear(self, report: object) -> None:
        self.see(report, self.equity, [vars(series.ago(0)) for series in self.lines[self.market.symbol]])
        self.see(self.history(self.market, 2))

    def decide(self, bar: Bar) -> None:
        market = bar.market
        dice = self.dice
        self.state["bars"] = self.state.get("bars", 0) + 1
        self.state["slow"] = self.lines[market.symbol][2].value if self.is_warming_up else dice.random() < 0.1
        self.see(bar.funding_paid)
        self.see(bar, bar.funding_rate, self.equity, self.cash, self.is_warming_up, self.state, self.orders)
        fast = self.lines[market.symbol][0]
        for series in self.lines[market.symbol]:
            self.see(series.is_ready, vars(series.ago(0)), vars(series.previous), series.crossed_above(fast))
        for symbol in (market.symbol, dice.choice(self.symbols)) if dice.random() < 0.3 else (market.symbol,):
            held = self.holding(symbol)
            self.see(held, vars(held))
        if dice.random() < 0.5:
            self.see(
                [(each, each.funding_rate, each.funding_paid) for each in self.history(market, dice.randint(1, 6))]
            )
        if dice.random() < 0.05:
            self.see(self.trades(dice.choice(self.symbols)), self.late, self.history(dice.choice(self.markets), 3))
        self.plot("seen", SHARED["digest"])
        if dice.random() < 0.15:
            self.trade(bar)

    def trade(self, bar: Bar) -> None:
        market = bar.market
        dice = self.dice
        order = dice.choice((self.buy, self.sell))
        equity = f"{self.size * dice.choice((20, 60, 95)):.0f}%"
        match dice.choice(("plain", "exits", "limit", "atClose", "close", "cancel", "tiny", "replace", "timer")):
            case "plain":
                order(market, equity=equity, tag=f"at {bar.close_ms}")
            case "exits":
                order(market, equity=equity, exits=Exits(stop_loss="3%", trail="2%", hold_max="3d"))
            case "limit":
                order(market, equity=equity, price=bar.close * dice.uniform(0.9, 1.1), expire_after="2d")
            case "atClose":
                order(market, equity=equity, at="close")
            case "close":
                self.close(market)
            case "cancel":
                self.cancel_all(market)
            case "tiny":
                order(market, value=1e-9)
            case "replace":
                order_id = order(market, equity=equity, trigger_price=bar.close * dice.uniform(0.9, 1.1))
                self.replace(market, order_id, price=bar.close, qty=1)
            case "timer" if "on_timer" in vars(type(self)):
                self.set_timer(dice.choice(("0ms", "2h", "2d")), 7)
