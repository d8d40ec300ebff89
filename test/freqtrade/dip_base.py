"""Signals for the strategies that show one feature each. An average of 30 candles forgets all before them."""

from freqtrade.strategy import IStrategy


class DipBase(IStrategy):
    timeframe = "1h"
    startup_candle_count = 30
    stoploss = -0.04
    minimal_roi = {}
    order_types = {"entry": "market", "exit": "market", "stoploss": "market", "stoploss_on_exchange": False}

    def populate_indicators(self, dataframe, metadata):
        closes = dataframe["close"].rolling(30)
        dataframe["score"] = (dataframe["close"] - closes.mean()) / closes.std()
        dataframe["floor"] = dataframe["low"].rolling(20).min()
        return dataframe

    def populate_entry_trend(self, dataframe, metadata):
        score = dataframe["score"]
        dataframe.loc[(score > -1.5) & (score.shift() <= -1.5), ["enter_long", "enter_tag"]] = (1, "dip")
        dataframe.loc[(score < 1.5) & (score.shift() >= 1.5), ["enter_short", "enter_tag"]] = (1, "peak")
        return dataframe

    def populate_exit_trend(self, dataframe, metadata):
        dataframe.loc[dataframe["score"] > 1, "exit_long"] = 1
        dataframe.loc[dataframe["score"] < -1, "exit_short"] = 1
        return dataframe

    def last_candle(self, pair):
        dataframe, _ = self.dp.get_analyzed_dataframe(pair, self.timeframe)
        return dataframe.iloc[-1]
