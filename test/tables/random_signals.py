import numpy as np
from random_tables import chance

from tradeswarm import Bars, TableStrategy

FLAGS = ("enter_long", "exit_long", "enter_short", "exit_short")


class RandomSignals(TableStrategy):
    bars = Bars(warm_up=3, history=30)

    def __init__(self, seed, rates, size, exits, in_profit, has_prices, plots):
        self.seed, self.rates, self.has_prices, self.plots = seed, rates, has_prices, plots
        self.size, self.exits, self.exits_only_in_profit = size, exits, in_profit

    def signals(self, candles):
        def drawn(purpose):
            return chance(candles.index, candles.attrs["symbol"], self.seed, purpose)

        table = {name: drawn(at) < self.rates[at] for at, name in enumerate(FLAGS)}
        table["enter_long"] &= candles.close >= candles.open
        if self.has_prices:
            side = np.where(table["enter_long"], 1, -1)
            table["stop_price"] = (candles.close * (1 - side * 0.0317171)).where(drawn(4) < 0.7)
            table["profit_price"] = (candles.close * (1 + side * 0.0413131)).where(drawn(5) < 0.5)
            table["enter_tag"] = np.where(drawn(6) < 0.5, "early", None)
            table["exit_tag"] = np.where(drawn(7) < 0.5, "late", "")
        if self.plots:
            table["rises"] = (candles.close > candles.close.shift()) * 1.0
            table["rate"] = candles.funding_rate
            table["paid"] = candles["funding_paid"]
        return table
