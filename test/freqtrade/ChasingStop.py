"""A stop that follows the price. Freqtrade's backtest moves it to a high that is still to come."""

from dip_base import DipBase


class ChasingStop(DipBase):
    use_custom_stoploss = True

    def custom_stoploss(self, pair, trade, current_time, current_rate, current_profit, **kwargs):
        return 0.005 if current_profit > 0.01 else None
