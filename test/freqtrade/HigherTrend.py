"""Longer candles of its own pair and of BTC, through the decorator."""

from dip_base import DipBase
from freqtrade.strategy import informative


class HigherTrend(DipBase):
    minimal_roi = {"0": 0.03}

    @informative("4h")
    def populate_indicators_4h(self, dataframe, metadata):
        dataframe["mean"] = dataframe["close"].rolling(25).mean()
        return dataframe

    @informative("1d", "BTC/{stake}")
    def populate_indicators_btc(self, dataframe, metadata):
        dataframe["change"] = dataframe["close"].pct_change()
        return dataframe

    def populate_entry_trend(self, dataframe, metadata):
        dataframe = super().populate_entry_trend(dataframe, metadata)
        is_rising = (dataframe["close_4h"] > dataframe["mean_4h"]) | (dataframe["btc_usdt_change_1d"] > 0.005)
        dataframe.loc[~is_rising, "enter_long"] = 0
        return dataframe
