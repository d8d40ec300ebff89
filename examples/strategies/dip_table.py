import pandas as pd

from tradeswarm import Bars, Exits, TableStrategy


class Dip(TableStrategy):
    """Buys after a fall, with a stop and a target, and sells early if the price recovers. Try `--set oversold=25`."""

    bars = Bars(interval="1h", warm_up=5)
    exits = Exits(stop_loss="2%", take_profit="4%", trail="1%", trail_after="2%")

    def __init__(self, oversold: float = 35, size: str = "25%") -> None:
        self.oversold = oversold
        self.size = {"equity": size}

    def signals(self, candles: pd.DataFrame) -> dict[str, pd.Series]:
        change = candles.close.diff()
        rises = change.clip(lower=0).ewm(alpha=1 / 5).mean()
        moves = change.abs().ewm(alpha=1 / 5).mean()
        rsi = 100 * rises / moves
        return {"enter_long": rsi < self.oversold, "exit_long": rsi > 85, "rsi": rsi}
