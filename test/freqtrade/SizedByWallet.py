"""Its stakes are a share of the wallet, so each depends on all trades before it."""

from dip_base import DipBase


class SizedByWallet(DipBase):
    def custom_stake_amount(self, pair, current_time, current_rate, proposed_stake, min_stake, max_stake, **kwargs):
        if current_time.weekday() == 6:
            return 0
        share = 0.1 if self.last_candle(pair)["score"] < -1 else 0.05
        return self.wallets.get_total_stake_amount() * share
