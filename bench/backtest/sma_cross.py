"""Runs the rule of sma-cross.ts in vectorbt: sma_cross.py vectorbt FILE_OR_FOLDER < [[fast, slow], ...].

Prints its times, peak memory, and [closed trades, fees, profit] for each pair. Reading and the headline statistics
are timed. Only `whole` also has the import and a first small run, which compiles. Exits with 3 if the package is missing.
"""

import importlib.util
import json
import pathlib
import resource
import sys
import time

CASH, FEE = 1_000_000, 0.001
# A thousand columns of six years at once would take several GiB.
COLUMNS_MAX = 50


def simulate(close, opening, fast, slow, first, **account):
    is_long = np.zeros(fast.shape, bool)
    is_long[1:] = (fast > slow + 1e-6)[:-1]
    # All variants of a sweep start together, once the longest average has a value.
    is_long[:first] = False
    portfolio = vbt.Portfolio.from_signals(close, is_long, ~is_long, price=opening, size=1, fees=FEE, init_cash=CASH, **account)
    portfolio.sharpe_ratio(), portfolio.max_drawdown()
    return np.column_stack([portfolio.trades.closed.count(), portfolio.orders.fees.sum(), portfolio.total_profit()]).tolist()


def run(files, pairs, rows=None):
    frames = [pd.read_csv(file, index_col=0, nrows=rows) for file in files]
    close, opening = (pd.concat([frame[name] for frame in frames], axis=1).to_numpy() for name in ("close", "open"))
    means = {length: vbt.MA.run(close, length).ma.to_numpy() for length in set(sum(pairs, []))}
    account = dict(freq="1D", cash_sharing=True, group_by=True) if len(files) > 1 else dict(freq="1h")
    results = []
    for start in range(0, len(pairs), COLUMNS_MAX):
        fast, slow = (np.hstack([means[n] for n in lengths]) for lengths in zip(*pairs[start : start + COLUMNS_MAX]))
        results += simulate(close, opening, fast, slow, max(means), **account)
    return results


clock_at_start = time.perf_counter()
pairs, path = json.load(sys.stdin), pathlib.Path(sys.argv[2])
if importlib.util.find_spec(sys.argv[1]) is None:
    sys.exit(3)
import numpy as np
import pandas as pd
import vectorbt as vbt

files = sorted(path.iterdir()) if path.is_dir() else [path]
run(files[:3], pairs[:3], 500)
start, clock_start = time.process_time(), time.perf_counter()
results = run(files, pairs)
whole = {"seconds": time.process_time(), "clockSeconds": time.perf_counter() - clock_at_start}
compiled = {"seconds": time.process_time() - start, "clockSeconds": time.perf_counter() - clock_start}
mib = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / (2**20 if sys.platform == "darwin" else 2**10)
print(json.dumps({**compiled, "whole": whole, "mib": mib, "results": results}))
