"""It adds to a position that loses, and sells half of one that gains, once. The trade's own data remembers that."""

from dip_base import DipBase


class AddsAndTrims(DipBase):
    stoploss = -0.08
    minimal_roi = {"0": 0.03, "600": 0.015}
    position_adjustment_enable = True
    max_entry_position_adjustment = 2

    def custom_stake_amount(self, pair, current_time, current_rate, proposed_stake, min_stake, max_stake, **kwargs):
        return proposed_stake / 3

    def adjust_trade_position(self, trade, current_time, current_rate, current_profit, min_stake, max_stake, **kwargs):
        if trade.get_custom_data("is_trimmed", default=False):
            return None
        if current_profit > 0.008:
            trade.set_custom_data("is_trimmed", True)
            return -trade.stake_amount / 2, "trim"
        entries = trade.select_filled_orders(trade.entry_side)
        if current_rate < entries[-1].safe_price * 0.985:
            return entries[0].safe_filled * entries[0].safe_price, "more"
        return None
