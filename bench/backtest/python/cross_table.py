import pandas as pd
from tradeswarm import TableStrategy


def mean(prices: pd.Series, length: int) -> pd.Series:
    return prices.rolling(length).mean()


class Cross(TableStrategy):
    """The rule of sma-cross.ts. With `shares`, the variants of a sweep share their averages, as they do in vectorbt."""

    size = {"qty": 1}

    def __init__(self, fast: int = 20, slow: int = 50, shares: bool = False) -> None:
        self.lengths = (fast, slow)
        self.shares = shares

    def signals(self, candles: pd.DataFrame) -> dict[str, pd.Series]:
        fast, slow = (self.shared(mean, "close", n) if self.shares else mean(candles.close, n) for n in self.lengths)
        is_above = fast > slow + 1e-6
        return {"enter_long": is_above, "exit_long": ~is_above}
