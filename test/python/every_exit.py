"""The twin of every-exit.ts."""

from tradeswarm import Bar, Fill, Strategy, Target


class EveryExit(Strategy):
    def on_bars(self, bars: list[Bar]) -> None:
        for symbol in "AB":
            held = self.holding(symbol)
            qty, _, _, stop_price, _ = held
            details = [held.stop_qty, held.entry_ms, held.bars_held, held.entries, held.best_price, held.tag, held.gain]
            self.state.setdefault("held", []).append([qty, stop_price, *details])
            self.plot(symbol, held.gain + held.bars_held)
        step = (bars[0].close_ms - 1709197200000) // 4000
        if step == 1:
            targets = [Target(at="1%", share=0.5, then_stop="entry"), Target(at=110)]
            self.buy("A", risk="0.2%", exits={"stop_loss": "2%", "targets": targets, "after_fees": True}, tag="in")
            self.sell("B", equity="10%", exits={"stop_price": 52, "take_profit": {"0m": "9%", "8s": "1%"}})
            self.buy("C", value=2000, exits={"hold_max": "16s"})
            self.buy("C", qty=7, price=19.5, expire_after="8s")
        elif step == 2:
            self.buy("A", qty=20)
            self.close("C", share=0.25)
        elif step == 3:
            self.set_exits("B", stop_price=None, trail="1%", trail_after="2%", remove="take_profit")
        elif step == 9:
            for trade in self.trades("A") + self.trades("B", 1):
                self.state.setdefault("trades", []).append(list(trade.to_dict().values()))
                self.plot(trade.exit_reason, trade.net)

    def on_fill(self, fill: Fill) -> None:
        if fill.exit:
            self.state.setdefault(fill.market.symbol, []).append(fill.exit)
