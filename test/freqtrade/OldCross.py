"""The spellings of 2021, with exit signals that count only in profit."""

import freqtrade.vendor.qtpylib.indicators as qtpylib
import talib.abstract as ta
from freqtrade.strategy.interface import IStrategy


class OldCross(IStrategy):
    INTERFACE_VERSION = 2
    timeframe = "1h"
    stoploss = -0.04
    minimal_roi = {"0": 100}
    use_sell_signal = True
    sell_profit_only = True

    def populate_indicators(self, dataframe, metadata):
        candles = qtpylib.heikinashi(dataframe)
        dataframe["fast"] = ta.EMA(candles, timeperiod=8)
        dataframe["slow"] = ta.EMA(candles, timeperiod=21)
        return dataframe

    def populate_buy_trend(self, dataframe, metadata):
        dataframe.loc[qtpylib.crossed_above(dataframe["fast"], dataframe["slow"]), "buy"] = 1
        return dataframe

    def populate_sell_trend(self, dataframe, metadata):
        dataframe["sell"] = dataframe["fast"] < dataframe["slow"]
        return dataframe
