"""It locks a pair after a loss, and all pairs from Friday evening on."""

from datetime import timedelta

from dip_base import DipBase


class RestsAfterLoss(DipBase):
    def bot_loop_start(self, current_time, **kwargs):
        if (current_time.weekday(), current_time.hour, current_time.minute) == (4, 20, 0):
            for pair in self.dp.current_whitelist():
                self.lock_pair(pair, current_time + timedelta(hours=30), "weekend")

    def order_filled(self, pair, trade, order, current_time, **kwargs):
        if order.ft_order_side == trade.exit_side and order.safe_price < trade.open_rate:
            self.lock_pair(pair, current_time + timedelta(hours=12), "loss")
