"""A longer timeframe by resampling, and a trailing stop."""

import talib.abstract as ta
from freqtrade.strategy import IStrategy, RealParameter, Trade, timeframe_to_minutes
from technical.util import resample_to_interval, resampled_merge


class SlowTrend(IStrategy):
    timeframe = "1h"
    startup_candle_count = 200
    stoploss = -0.05
    trailing_stop = True
    trailing_stop_positive = 0.025
    trailing_stop_positive_offset = 0.03
    trailing_only_offset_is_reached = True
    order_types = {"entry": "market", "exit": "market", "stoploss": "market", "stoploss_on_exchange": False}

    buy_strength = RealParameter(10, 40, default=21.5)

    def populate_indicators(self, dataframe, metadata):
        slow = resample_to_interval(dataframe, 4 * timeframe_to_minutes(self.timeframe))
        slow["trend"] = ta.SMA(slow, timeperiod=30)
        dataframe = resampled_merge(dataframe, slow)
        dataframe["adx"] = ta.ADX(dataframe)
        return dataframe

    def populate_entry_trend(self, dataframe, metadata):
        is_up = dataframe["close"] > dataframe["resample_240_trend"]
        dataframe["enter_long"] = is_up & (dataframe["adx"] > self.buy_strength.value)
        return dataframe

    def populate_exit_trend(self, dataframe, metadata):
        dataframe["exit_long"] = dataframe["close"] < 0.99 * dataframe["resample_240_trend"]
        return dataframe

    def custom_stoploss(self, pair: str, trade: Trade | None, current_time, current_rate, current_profit, **kwargs):
        return -0.001
