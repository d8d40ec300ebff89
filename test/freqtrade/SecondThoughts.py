"""It refuses some entries, some exit signals and an early take-profit."""

from datetime import timedelta

from dip_base import DipBase
from freqtrade.persistence import Trade


class SecondThoughts(DipBase):
    minimal_roi = {"0": 0.025}

    def confirm_trade_entry(
        self, pair, order_type, amount, rate, time_in_force, current_time, entry_tag, side, **kwargs
    ):
        closed = Trade.get_trades_proxy(pair=pair, is_open=False)
        has_just_lost = closed and closed[-1].close_profit < 0 and current_time.day == closed[-1].close_date_utc.day
        return current_time.hour % 6 != 0 and not has_just_lost and rate < self.last_candle(pair)["floor"] * 1.04

    def confirm_trade_exit(
        self, pair, trade, order_type, amount, rate, time_in_force, exit_reason, current_time, **kwargs
    ):
        if exit_reason == "roi":
            return current_time - trade.open_date_utc >= timedelta(hours=3)
        return exit_reason != "exit_signal" or trade.calc_profit_ratio(rate) > -0.005
