"""Runs the rule of cross.py in another backtester: peer_cross.py PACKAGE FOLDER.

Prints the closed trades and the profit, or null if the package is missing. Time it from outside: a clock in here would
miss the end of the interpreter, which takes a fifth of a short run.
"""

import importlib.util
import json
import sys
import warnings
from pathlib import Path

CASH = 1_000_000
FEE = 0.001


def backtesting(frames):
    """It has no portfolios, so each market gets a backtest of its own."""
    from backtesting import Backtest, Strategy

    class Cross(Strategy):
        def init(self):
            close = self.data.Close.s
            self.is_above = self.I(lambda: close.rolling(20).mean() > close.rolling(50).mean() + 1e-6)

        def next(self):
            if self.is_above[-1] and not self.position:
                self.buy(size=1)
            elif not self.is_above[-1] and self.position:
                self.position.close()

    runs = [Backtest(frame.rename(columns=str.title), Cross, cash=CASH, commission=FEE).run() for frame in frames]
    return sum(int(run["# Trades"]) for run in runs), sum(run["Equity Final [$]"] - CASH for run in runs)


def backtrader(frames):
    """With its fastest feed, and without its default observers."""
    import backtrader as bt

    class Cross(bt.Strategy):
        def __init__(self):
            self.means = [(data, bt.ind.SMA(data, period=20), bt.ind.SMA(data, period=50)) for data in self.datas]
            self.is_long = [False] * len(self.datas)
            self.closed = 0

        def next(self):
            for at, (data, fast, slow) in enumerate(self.means):
                if self.is_long[at] != (fast[0] > slow[0] + 1e-6):
                    self.is_long[at] = not self.is_long[at]
                    (self.buy if self.is_long[at] else self.sell)(data, size=1)

        def notify_trade(self, trade):
            self.closed += trade.isclosed

    cerebro = bt.Cerebro(stdstats=False)
    for frame in frames:
        cerebro.adddata(bt.feeds.PandasDirectData(dataname=frame, openinterest=-1))
    cerebro.addstrategy(Cross)
    cerebro.broker.setcash(CASH)
    cerebro.broker.setcommission(commission=FEE)
    [strategy] = cerebro.run()
    return strategy.closed, cerebro.broker.getvalue() - CASH


def main(package, folder):
    if importlib.util.find_spec(package) is None:
        return print("null")
    import pandas

    warnings.simplefilter("ignore")
    frames = [pandas.read_csv(path, index_col=0) for path in sorted(Path(folder).iterdir())]
    for frame in frames:
        frame.index = pandas.to_datetime(frame.index, unit="ms" if frame.index.name == "time" else None)
    trades, profit = {"backtesting": backtesting, "backtrader": backtrader}[package](frames)
    print(json.dumps({"trades": trades, "profit": profit}))


main(*sys.argv[1:])
