"""Futures on both sides, with a leverage for each. The stop, the ROI and the profit count on the margin."""

from dip_base import DipBase


class LeveredSwing(DipBase):
    can_short = True
    stoploss = -0.09
    minimal_roi = {"0": 0.12, "720": 0.06}

    def leverage(self, pair, current_time, current_rate, proposed_leverage, max_leverage, entry_tag, side, **kwargs):
        return 2.0 if side == "short" else 3.0

    def custom_exit(self, pair, trade, current_time, current_rate, current_profit, **kwargs):
        return "midnight" if current_time.hour == 0 and current_profit > 0.02 else None
