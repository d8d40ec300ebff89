"""It has a base class in another file, hyperopt's values beside it, and exit signals that are switched off."""

from clock_base import ClockBase


class TunedClock(ClockBase):
    use_exit_signal = False
    buy_params = {"hours": 9, "on_weekends": False}

    def populate_entry_trend(self, dataframe, metadata):
        is_open = (dataframe["date"].dt.day_of_week < 5) | self.on_weekends.value
        is_time = dataframe["date"].dt.hour == self.hours.value
        dataframe.loc[is_open & is_time & (dataframe["change"] < 0.02), "enter_long"] = 1
        return dataframe

    def populate_exit_trend(self, dataframe, metadata):
        dataframe.loc[dataframe["close"] < dataframe["open"], "exit_long"] = 1
        return dataframe

    def custom_exit(self, pair, trade, current_time, current_rate, current_profit, **kwargs):
        return current_profit > 0
