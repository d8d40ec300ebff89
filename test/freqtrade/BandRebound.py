"""The usual shape: TA-Lib, qtpylib, tags, parameters with buy_params, and an ROI table."""

import talib.abstract as ta
from freqtrade.strategy import DecimalParameter, IntParameter, IStrategy
from technical import qtpylib


class BandRebound(IStrategy):
    INTERFACE_VERSION = 3
    timeframe = "1h"
    startup_candle_count = 60
    stoploss = -0.03
    minimal_roi = {"600": 0.0, "0": 0.03, "150": 0.012}

    buy_params = {"buy_rsi": 38, "buy_width": 1.2345}
    buy_rsi = IntParameter(20, 45, default=25)
    buy_width = DecimalParameter(1, 3, decimals=1, default=2)
    sell_rsi = IntParameter([55, 80], default=62)

    def populate_indicators(self, dataframe, metadata):
        bands = qtpylib.bollinger_bands(qtpylib.typical_price(dataframe), window=20, stds=self.buy_width.value)
        dataframe["lower"] = bands["lower"]
        dataframe["rsi"] = ta.RSI(dataframe)
        return dataframe

    def populate_entry_trend(self, dataframe, metadata):
        recovers = qtpylib.crossed_above(dataframe["rsi"], self.buy_rsi.value)
        dataframe.loc[recovers, ["enter_long", "enter_tag"]] = (1, "rsi")
        dataframe.loc[dataframe["close"].crossed_above(dataframe["lower"]), ["enter_long", "enter_tag"]] = (1, "band")
        # Without can_short, this is no signal.
        dataframe.loc[dataframe["rsi"] > 75, "enter_short"] = 1
        return dataframe

    def populate_exit_trend(self, dataframe, metadata):
        dataframe.loc[dataframe["rsi"] > self.sell_rsi.value, ["exit_long", "exit_tag"]] = (1, "high")
        return dataframe
