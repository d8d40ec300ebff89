"""Exits of its own, by the trade's profit, its age and the last candle."""

from datetime import timedelta

from dip_base import DipBase


class TimedExit(DipBase):
    def custom_exit(self, pair, trade, current_time, current_rate, current_profit, **kwargs):
        if current_profit > 0.01 and self.last_candle(pair)["score"] > 0:
            return "enough"
        if current_time - trade.open_date_utc >= timedelta(hours=18):
            return "stale" if current_profit < 0 else True
        return None
