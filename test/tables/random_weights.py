import numpy as np
import pandas as pd
from random_tables import chance

from tradeswarm import Bars, TableStrategy


class RandomWeights(TableStrategy):
    bars = Bars(warm_up=3, history=30)

    def __init__(self, seed, rate, tolerance):
        self.seed, self.rate, self.tolerance = seed, rate, tolerance

    def weights(self, candles):
        drawn = pd.DataFrame({each: chance(candles.index, each, self.seed, 1) for each in candles.close}, candles.index)
        weights = (np.floor(8 * drawn) - 3).where((candles.close > candles.open) & (candles.in_universe == 1)) / 20
        return weights[chance(candles.index, "S9", self.seed, 0) < self.rate]
