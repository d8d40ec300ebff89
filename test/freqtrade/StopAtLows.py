"""A stop of its own, at a price that closed candles give."""

from dip_base import DipBase
from freqtrade.strategy import stoploss_from_absolute


class StopAtLows(DipBase):
    use_custom_stoploss = True

    def custom_stoploss(self, pair, trade, current_time, current_rate, current_profit, after_fill, **kwargs):
        return stoploss_from_absolute(self.last_candle(pair)["floor"] * 0.995, current_rate)
