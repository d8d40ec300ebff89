"""Runs the rule of strategy.ts in one backtester: peers.py PACKAGE CANDLES.

Prints the CPU seconds of the fastest of three runs, the fills as [time in ms, signed price], and the final equity.
Reading the file is not timed. Exits with 3 if the package is missing.
"""

import importlib.util
import json
import sys
import time

CASH, FEE = 1_000_000, 0.001


def rule():
    bars = fast = slow = 0
    ready, is_long = 150, False

    def wants_long(close):
        nonlocal bars, fast, slow, ready, is_long
        bars += 1
        fast += (close - fast) * 2 / (min(bars, 20) + 1)
        slow += (close - slow) * 2 / (min(bars, 50) + 1)
        if bars >= ready and is_long != (fast > slow):
            ready, is_long = bars + 2, not is_long
        return is_long

    return wants_long


def backtesting(frame):
    from backtesting import Backtest, Strategy

    wants_long = rule()
    wants_long(float(frame.close.iloc[0]))  # The library skips the first bar.

    class Cross(Strategy):
        def init(self):
            self.is_long = False

        def next(self):
            if wants_long(float(self.data.Close[-1])) != self.is_long:
                self.is_long = not self.is_long
                self.buy(size=1) if self.is_long else self.position.close()

    stats = Backtest(frame.rename(columns=str.title), Cross, cash=CASH, commission=FEE).run()
    yield
    trades = [*stats._strategy.closed_trades, *stats._strategy.trades]
    ends = [end for t in trades for end in ((t.entry_bar, t.entry_price), (t.exit_bar, -(t.exit_price or 0)))]
    yield [[int(frame.time.iloc[bar]), price] for bar, price in ends if price], stats["Equity Final [$]"]


def akquant(frame):
    from akquant import Strategy, run_backtest

    wants_long, fills = rule(), []

    class Cross(Strategy):
        is_long = False

        def on_bar(self, bar):
            if wants_long(bar.close) != self.is_long:
                self.is_long = not self.is_long
                (self.buy if self.is_long else self.sell)(symbol="X", quantity=1)

        def on_trade(self, trade):
            fills.append([trade.timestamp // 10**6, trade.price if "Buy" in str(trade.side) else -trade.price])

    costs = dict(commission_rate=FEE, stamp_tax_rate=0, transfer_fee_rate=0, min_commission=0)
    market = dict(data=frame.drop(columns="time"), symbols="X", lot_size=1, timezone="UTC")
    result = run_backtest(strategy=Cross, initial_cash=CASH, show_progress=False, **market, **costs)
    yield
    yield fills, result.equity_curve.iloc[-1]


def nanoback(frame):
    import nanoback as nb

    wants_long = rule()

    class Cross(nb.Strategy):
        is_long = False

        def on_event(self, event):
            if wants_long(float(event.close[0])) == self.is_long:
                return ()
            self.is_long = not self.is_long
            return (nb.OrderIntent(0, int(self.is_long)),)

    # The library has no opening price, so bid and ask carry it.
    columns = [frame[name].to_numpy() for name in ("time", "close", "high", "low", "volume")]
    data = nb.MarketData(*columns, ["X"], bid=frame.open.to_numpy(), ask=frame.open.to_numpy())
    config = nb.BacktestConfig(starting_cash=CASH, commission_bps=FEE * 1e4, latency_steps=1)
    config.use_bid_ask_execution, config.volume_share_impact = True, 0
    result = nb.run_strategy_backtest(data, Cross(), config)
    yield
    yield [[fill.timestamp, fill.price * fill.quantity] for fill in result.fills], result.equity_curve[-1]


def main(package, path):
    if importlib.util.find_spec(package) is None:
        sys.exit(3)
    import pandas

    frame = pandas.read_csv(path)
    frame.index = pandas.DatetimeIndex(frame.time.to_numpy() * 10**6, tz="UTC")
    seconds = []
    for _ in range(3):
        # Each peer yields once when its run is over, and then its results.
        run, start = globals()[package](frame), time.process_time()
        next(run)
        seconds.append(time.process_time() - start)
    fills, equity = next(run)
    print(json.dumps({"seconds": min(seconds), "fills": fills, "equity": equity}))


main(*sys.argv[1:])
