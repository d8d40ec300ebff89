"""The import of Freqtrade is here, and not in the strategy's own file."""

from freqtrade.strategy import BooleanParameter, CategoricalParameter, IStrategy, timeframe_to_minutes


class ClockBase(IStrategy):
    timeframe = "1h"
    stoploss = -0.2
    minimal_roi = {"0": 0.5}

    hours = CategoricalParameter([2, 9, 14], default=2, space="buy")
    on_weekends = BooleanParameter(default=True, space="buy")
    fall = CategoricalParameter([1, 3], default=3, space="buy", load=False)

    def __init__(self, config):
        super().__init__(config)
        self.quote = config["stake_currency"]

    def bot_start(self, **kwargs):
        self.day = 1_440 // timeframe_to_minutes(self.timeframe)

    def populate_indicators(self, dataframe, metadata):
        is_known = bool(self.dp) and metadata["pair"] == f"BTC/{self.quote}"
        dataframe["change"] = dataframe["close"].pct_change(self.day * self.fall.value) if is_known else 1.0
        return dataframe
