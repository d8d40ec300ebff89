"""Futures: it goes long and short, reverses, and has rows on which signals contradict each other."""

from freqtrade.strategy import *


class BothWays(IStrategy):
    timeframe = "1h"
    can_short = True
    startup_candle_count = 30
    stoploss = -0.025
    minimal_roi = {"0": 0.05, "1440": -1}

    length = IntParameter(10, 30, default=18, space="buy")

    def populate_indicators(self, dataframe, metadata):
        for length in self.length.range:
            dataframe[f"top_{length}"] = dataframe["high"].rolling(length).max().shift()
            dataframe[f"bottom_{length}"] = dataframe["low"].rolling(length).min().shift()
        # To Freqtrade these are columns like any other.
        dataframe["stop_price"] = dataframe["close"] * 0.999
        dataframe["exit"] = dataframe["close"].rolling(12).mean()
        return dataframe

    def populate_entry_trend(self, dataframe, metadata):
        dataframe["enter_long"] = (dataframe["high"] > dataframe[f"top_{self.length.value}"]).astype(int)
        dataframe["enter_short"] = (dataframe["low"] < dataframe[f"bottom_{self.length.value}"]).astype(int)
        dataframe["enter_tag"] = metadata["pair"]
        return dataframe

    def populate_exit_trend(self, dataframe, metadata):
        dataframe.loc[dataframe["close"] < dataframe["exit"], "exit_long"] = 1
        dataframe.loc[dataframe["close"] > dataframe["exit"], "exit_short"] = 1
        # Only 1 is a signal.
        dataframe.loc[dataframe["date"].dt.hour == 3, "exit_short"] = 2
        return dataframe
