"""It merges BTC's longer candles by hand. All pairs then signal at once, and contest two slots."""

from dip_base import DipBase
from freqtrade.strategy import merge_informative_pair


class FollowsLeader(DipBase):
    max_open_trades = 2
    stoploss = -0.9

    def informative_pairs(self):
        return [("BTC/USDT", "4h")]

    def populate_indicators(self, dataframe, metadata):
        leader = self.dp.get_pair_dataframe("BTC/USDT", "4h")
        leader["change"] = leader["close"].pct_change(3)
        dataframe = super().populate_indicators(dataframe, metadata)
        return merge_informative_pair(dataframe, leader, self.timeframe, "4h", ffill=True)

    def populate_entry_trend(self, dataframe, metadata):
        dataframe.loc[(dataframe["change_4h"] > 0.005) & (dataframe["score"] < 0), "enter_long"] = 1
        return dataframe
