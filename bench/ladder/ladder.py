"""Runs the rule of ladder-rule.ts in hftbacktest: ladder.py hftbacktest, with a JSON list of jobs on stdin.

Prints each job's CPU seconds, orders, filled quantity and profit at the last mid. Only the run is timed: not the import, the
compiler, or reading and converting the events. Exits with 3 if the package is missing.
"""

import functools
import importlib.util
import json
import math
import sys
import time

if importlib.util.find_spec(sys.argv[1]) is None:
    sys.exit(3)
import hftbacktest as hft
import numpy as np
from hftbacktest.data import correct_event_order
from numba import njit

TICK = 0.1
LOT = 0.001
MS = 1_000_000


@functools.cache
def events_of(path):
    venue_ns, local_ns, is_trade, side, ticks, lots = np.fromfile(path).reshape(-1, 6).T
    events = np.zeros(len(side), hft.event_dtype)
    kind = np.where(is_trade == 1, hft.TRADE_EVENT, hft.DEPTH_EVENT)
    events["ev"] = kind | np.where(side == 0, hft.BUY_EVENT, hft.SELL_EVENT)
    events["exch_ts"] = venue_ns
    events["local_ts"] = local_ns - (local_ns - venue_ns).min()
    events["px"] = ticks * TICK
    events["qty"] = lots * LOT
    return correct_event_order(events, np.argsort(venue_ns, kind="stable"), np.argsort(local_ns, kind="stable"))


@njit
def best_ten(book, sign):
    total = 0.0
    found = 0
    for step in range(5000):
        if sign > 0:
            qty = book.bid_qty_at_tick(book.best_bid_tick - step)
        else:
            qty = book.ask_qty_at_tick(book.best_ask_tick + step)
        total += qty
        found += qty > 0
        if found == 10:
            break
    return total


@njit
def ladder(run, start_ns, every_ns, qty):
    last_mid = 0.0
    variance = 1.0
    sent = 0
    run.elapse(0)
    wait_ns = start_ns - run.current_timestamp
    while run.elapse(wait_ns) == 0:
        wait_ns = every_ns
        run.clear_inactive_orders(0)
        book = run.depth(0)
        mid = (book.best_bid + book.best_ask) / 2
        if math.isnan(mid):
            continue
        if last_mid > 0:
            variance += 0.01 * ((mid - last_mid) ** 2 * 1e9 / every_ns - variance)
        last_mid = mid
        sigma = math.sqrt(variance)
        buying = best_ten(book, 1)
        selling = best_ten(book, -1)
        held = run.position(0) / qty
        fair = mid + sigma * (buying - selling) / (buying + selling) / 2 - 0.3 * sigma * held
        highest = math.floor(min(fair - sigma, book.best_bid) / 2)
        lowest = math.ceil(max(fair + sigma, book.best_ask) / 2)
        for sign, first in ((1, highest), (-1, lowest)):
            missing = [20 * (first - sign * at) for at in range(3 if sign * held < 9.99 else 0)]
            orders = run.orders(0).values()
            while orders.has_next():
                order = orders.get()
                if order.side == sign and order.price_tick in missing:
                    missing.remove(order.price_tick)
                elif order.side == sign and order.cancellable:
                    run.cancel(0, order.order_id, False)
            for ticks in missing:
                sent += 1
                if sign > 0:
                    run.submit_buy_order(0, sent, ticks * TICK, qty, hft.GTX, hft.LIMIT, False)
                else:
                    run.submit_sell_order(0, sent, ticks * TICK, qty, hft.GTX, hft.LIMIT, False)
    return sent, (run.depth(0).best_bid + run.depth(0).best_ask) / 2


def result_of(job):
    events = events_of(job["feed"])
    start = time.process_time()
    asset = (
        hft.BacktestAsset()
        .data([events])
        .linear_asset(1.0)
        .constant_order_latency(job["latencyMs"] * MS, 0)
        .risk_adverse_queue_model()
        .no_partial_fill_exchange()
        .trading_value_fee_model(-0.00005, 0.001)
        .tick_size(TICK)
        .lot_size(LOT)
    )
    run = hft.HashMapMarketDepthBacktest([asset])
    orders, mid = ladder(run, job["startMs"] * MS, job["everyMs"] * MS, job["qty"])
    state = run.state_values(0)
    profit = state.balance + state.position * mid - state.fee
    result = {"seconds": time.process_time() - start, "orders": orders, "qty": state.trading_volume, "profit": profit}
    run.close()
    return result


jobs = json.load(sys.stdin)
result_of(jobs[0])
print(json.dumps([result_of(job) for job in jobs]))
