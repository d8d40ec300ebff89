"""Runs the rule of touch-quotes.ts in hftbacktest: touch_quotes.py hftbacktest ROWS_FILE.

Prints CPU seconds, and the number of fills, and the profit at the last trade's price. Loading the events and the run are timed;
the import, their conversion and a first small run, which compiles, are not. Exits with 3 if the package is missing.
"""

import importlib.util
import json
import sys
import time

if importlib.util.find_spec(sys.argv[1]) is None:
    sys.exit(3)
import hftbacktest as hft
import numpy as np
from numba import njit

TICK = 0.1
LOT = 0.001
HELD_LOTS_MAX = 20
SECOND_NS = 1_000_000_000
LATENCY_NS = 10_000_000


def events_of(rows):
    time_ns, is_trade, side, ticks, lots = rows.T
    events = np.zeros(len(rows), hft.event_dtype)
    kind = np.where(is_trade == 1, hft.TRADE_EVENT, hft.DEPTH_EVENT)
    events["ev"] = kind | np.where(side == 0, hft.BUY_EVENT, hft.SELL_EVENT) | hft.EXCH_EVENT | hft.LOCAL_EVENT
    events["exch_ts"] = events["local_ts"] = time_ns
    events["px"] = ticks * TICK
    events["qty"] = lots * LOT
    return events


@njit
def quote(backtest):
    order_id = 0
    backtest.elapse(0)
    while backtest.elapse(SECOND_NS - backtest.current_timestamp % SECOND_NS) == 0:
        backtest.clear_inactive_orders(0)
        orders = backtest.orders(0).values()
        while orders.has_next():
            order = orders.get()
            if order.cancellable:
                backtest.cancel(0, order.order_id, False)
        held = round(backtest.position(0) / LOT)
        depth = backtest.depth(0)
        order_id += 2
        if held < HELD_LOTS_MAX:
            backtest.submit_buy_order(0, order_id, depth.best_bid, LOT, hft.GTX, hft.LIMIT, False)
        if held > -HELD_LOTS_MAX:
            backtest.submit_sell_order(0, order_id + 1, depth.best_ask, LOT, hft.GTX, hft.LIMIT, False)


def run(events, last_price):
    asset = (
        hft.BacktestAsset()
        .data([events])
        .linear_asset(1.0)
        .constant_order_latency(LATENCY_NS, 0)
        .risk_adverse_queue_model()
        .no_partial_fill_exchange()
        .trading_value_fee_model(0, 0)
        .tick_size(TICK)
        .lot_size(LOT)
    )
    backtest = hft.HashMapMarketDepthBacktest([asset])
    quote(backtest)
    state = backtest.state_values(0)
    profit = state.balance + state.position * last_price
    result = {"fills": state.num_trades, "profit": profit}
    backtest.close()
    return result


path = sys.argv[2]
rows = np.fromfile(path).reshape(-1, 5)
last_price = rows[rows[:, 1] == 1][-1, 3] * TICK
np.save(f"{path}.npy", events_of(rows))
run(events_of(rows[:10_000]), last_price)
start = time.process_time()
result = run(np.load(f"{path}.npy"), last_price)
print(json.dumps({"seconds": time.process_time() - start, **result}))
