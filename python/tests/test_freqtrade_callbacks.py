"""Freqtrade's callbacks and other candles, on candles whose right trades can be worked out by hand."""

import re
from typing import Any

import pandas as pd
import pytest
from freqtrade_files import run, write
from notebook_parts import QUICK, walk

from tradeswarm import backtest

START = pd.Timestamp("2024-01-01", tz="UTC")
ENTERS_FIRST = """
    stoploss = -0.5
    stake_amount = 1000
    def populate_entry_trend(self, frame, metadata): return frame.assign(enter_long=frame.index == 0)
    def populate_exit_trend(self, frame, metadata): return frame
"""
ALWAYS_ENTERS = ENTERS_FIRST.replace("frame.index == 0", "1")


def candles(*closes: float) -> pd.DataFrame:
    """Each opens at the close before it, and has no wicks."""
    rows = pd.DataFrame({"close": closes}, pd.date_range(START, periods=len(closes), freq="h"), dtype=float)
    rows["open"] = rows["close"].shift(fill_value=closes[0])
    return rows.assign(high=rows.max(axis=1), low=rows.min(axis=1), volume=1e6)


def played(body: str, data: Any, **options: Any) -> Any:
    markets = data if isinstance(data, dict) else {"BTCUSDT": data}
    return backtest(
        write(body, "import zlib; from datetime import timedelta"), markets, **{"fee": 0, **QUICK, **options}
    )


def fills(result: Any) -> list[tuple[int, str, float, float]]:
    """The hour, side, quantity and price of each."""
    return [(each.time.hour, each.side, each.qty, each.price) for each in result.fills.itertuples()]


def sentences(result: Any, check: str) -> list[str]:
    return [f"{each['severity']}: {each['sentence']}" for each in result.summary["findings"] if each["check"] == check]


def test_additions_and_partial_exits_follow_the_trades_own_data() -> None:
    body = f"""{ENTERS_FIRST}
    position_adjustment_enable = True
    max_entry_position_adjustment = 1
    minimal_roi = {{"0": 0.5}}
    def adjust_trade_position(self, trade, current_profit, **facts):
        if current_profit < -0.1:
            return 2400, "more"
        if current_profit > 0.1 and not trade.get_custom_data("halved"):
            trade.set_custom_data("halved", True)
            return -trade.stake_amount / 2
    """
    found = fills(played(body, candles(100, 100, 80, 70, 100, 110, 130, 130)))
    # The average price is 85, so the ROI lies at 127.5.
    assert found == [(1, "buy", 10, 100), (3, "buy", 30, 80), (5, "sell", 20, 100), (6, "sell", 20, 127.5)]


def test_an_addition_leaves_the_stop_where_it_was() -> None:
    body = f"""{ENTERS_FIRST}
    position_adjustment_enable = True
    def adjust_trade_position(self, trade, current_rate, **facts): return 2400 if current_rate == 80 else None
    """
    assert fills(played(body, candles(100, 100, 80, 45, 45)))[-1] == (3, "sell", 40, 50)


def test_a_custom_stop_only_tightens_and_no_confirmation_holds_it_back() -> None:
    body = f"""{ENTERS_FIRST}
    use_custom_stoploss = True
    def custom_stoploss(self, current_rate, **facts): return 0.1 if current_rate == 120 else 0.4
    def confirm_trade_exit(self, **facts): return False
    def custom_exit(self, **facts): return "now"
    """
    assert fills(played(body, candles(100, 110, 120, 125, 100, 100))) == [(1, "buy", 10, 100), (4, "sell", 10, 108)]


def test_a_stop_in_the_candle_of_the_entry_draws_no_warning_of_a_stop_beyond_the_price() -> None:
    result = played(
        f"{ENTERS_FIRST}\n    def custom_exit(self, **facts): return self.stoploss > 0", candles(100, 40, 40)
    )
    assert fills(result) == [(1, "buy", 10, 100), (1, "sell", 10, 50)]
    assert "beyond the price" not in str(result.summary["findings"])


def test_an_roi_of_zero_rests_in_the_candle_of_the_entry() -> None:
    body = f"{ENTERS_FIRST}\n    minimal_roi = {{0: 0}}\n    def custom_exit(self, **facts): return self.stoploss > 0"
    assert [hour for hour, *_ in fills(played(body, candles(100, 110, 110), fee=0.001))] == [1, 1]


def test_a_custom_stop_protects_the_candle_of_the_entry() -> None:
    body = f"{ENTERS_FIRST}\n    use_custom_stoploss = True\n    def custom_stoploss(self, **facts): return -0.02"
    assert fills(played(body, candles(100, 90, 90))) == [(1, "buy", 10, 100), (1, "sell", 10, 98)]


@pytest.mark.parametrize(("mode", "qty", "stop"), [("futures", 50, 90), ("spot", 10, 50)])
def test_leverage_multiplies_the_stake_and_divides_the_stop_in_futures_only(mode: str, qty: int, stop: int) -> None:
    body = f"{ENTERS_FIRST}\n    def leverage(self, **facts): return 5"
    config = {"trading_mode": mode, "max_leverage": 5}
    result = played(body, candles(100, 100, 40, 40), parameters={"config": config}, leverage=5)
    assert fills(result) == [(1, "buy", qty, 100), (2, "sell", qty, stop)]


def test_slots_go_by_the_pair_list_and_an_unlimited_stake_leaves_out_open_profit() -> None:
    body = f"""{ALWAYS_ENTERS}
    def confirm_trade_entry(self, pair, current_time, **facts): return pair == "SOL/USDT" or current_time.hour == 3
    """
    pairs = {"pair_whitelist": ["SOL/USDT", "ETH/USDT", "BTC/USDT"]}
    config = {"max_open_trades": 2, "stake_amount": "unlimited", "exchange": pairs}
    flat = candles(100, 100, 100, 100, 100)
    data = {"BTCUSDT": flat, "ETHUSDT": flat, "SOLUSDT": candles(100, 100, 150, 150, 150)}
    result = played(body, data, parameters={"config": config})
    assert result.fills[["instrument", "qty"]].to_numpy().tolist() == [["SOLUSDT", 49.5], ["ETHUSDT", 49.5]]


def test_locks_and_protections_hold_back_entries() -> None:
    body = f"{ALWAYS_ENTERS}\n    def custom_exit(self, **facts): return True\n"
    cooldown = '    protections = [{"method": "CooldownPeriod", "stop_duration_candles": 2}]'
    lock = "    def bot_loop_start(self, current_time, **facts):\n        if current_time.hour == 2: "
    lock += "self.lock_pair('BTC/USDT', current_time + timedelta(hours=4))"
    for more, hours in (("", [1, 3, 5, 7, 9]), (cooldown, [1, 5, 9]), (lock, [1, 7, 9])):
        assert [hour for hour, side, *_ in fills(played(body + more, candles(*[100] * 10))) if side == "buy"] == hours


def test_a_cooldown_holds_back_the_entry_that_would_reverse_a_position() -> None:
    body = """
    stoploss, stake_amount, can_short = -0.5, 1000, True
    protections = [{"method": "CooldownPeriod", "stop_duration_candles": 1}]
    def populate_entry_trend(self, frame, metadata):
        return frame.assign(enter_long=frame.index == 0, enter_short=frame.index >= 2)
    def populate_exit_trend(self, frame, metadata): return frame.assign(exit_long=frame.index == 2)
    """
    assert fills(played(body, candles(*[100] * 7))) == [(1, "buy", 10, 100), (3, "sell", 10, 100), (5, "sell", 10, 100)]


def test_a_stop_is_rounded_towards_the_price() -> None:
    body = f"""{ENTERS_FIRST}
    stoploss = -0.0149
    def custom_exit(self, current_profit, **facts): return current_profit > 1
    """
    assert fills(played(body, candles(100, 100, 98.6, 100), tick=0.1, slippage=0))[-1] == (2, "sell", 10, 98.6)


def test_callbacks_see_only_closed_candles() -> None:
    body = f"""{ENTERS_FIRST}
    def custom_exit(self, pair, current_time, **facts):
        own = self.dp.get_analyzed_dataframe(pair, "1h")[0]
        longer = self.dp.get_pair_dataframe(pair, "4h")
        seen = f"{{own['close'].iloc[-1]:g}} {{longer['close'].tolist()}} {{longer['volume'].sum():g}}"
        return current_time.hour == 7 and seen
    """
    assert played(body, candles(*range(100, 112))).trades["exit_reason"].tolist() == ["106 [103.0] 4e+06"]


def test_a_failing_callback_counts_as_its_default_and_a_missing_part_of_freqtrade_ends_the_run() -> None:
    result = played(f"{ENTERS_FIRST}\n    def confirm_trade_entry(self, **facts): return 1 / 0", candles(100, 100, 100))
    assert len(result.fills) == 1
    [warning] = sentences(result, "callbacks")
    assert warning.startswith("warning: confirm_trade_entry")
    with pytest.raises(Exception, match=r"self\.dp\.orderbook is not supported"):
        played(f"{ENTERS_FIRST}\n    def custom_exit(self, **facts): self.dp.orderbook()", candles(100, 100, 100))


def test_buy_and_hold_leaves_out_a_pair_that_is_only_read() -> None:
    data = {"BTCUSDT": candles(100, 100, 200), "ETHUSDT": candles(100, 100, 90)}
    result = played(ENTERS_FIRST, data, parameters={"config": {"exchange": {"pair_whitelist": ["ETH/USDT"]}}})
    assert re.search(r"Net return +-1.0% +-10.0%", str(result))


def test_what_a_file_logs_as_info_is_shown() -> None:
    candles(100, 100, 100).to_csv("BTCUSDT.csv", index_label="time")
    body = f"{ENTERS_FIRST}\n    def order_filled(self, order, **facts): logger.info('paid %s', order.price)"
    write(body, "import logging; logger = logging.getLogger(__name__)")
    assert "paid 100" in run("backtest Mine.py --data BTCUSDT.csv --no-check")


RESTS = """
    stoploss = -0.01
    minimal_roi = {"0": 0.02, "180": 0.01, "330": 0.002}
    max_open_trades = 2
    protections = [{"method": "StoplossGuard", "lookback_period_candles": 40, "trade_limit": 2, "stop_duration": 300}]
    def populate_entry_trend(self, frame, _): return frame.assign(enter_long=frame["mean"] > 1.004 * frame.close)
    def populate_exit_trend(self, frame, metadata): return frame.assign(exit_long=frame["mean"] < 0.994 * frame.close)
    def order_filled(self, trade, current_time, **facts):
        self.last = f"{trade.max_rate} {trade.min_rate} {current_time} {self.wallets.get_free('USDT'):.4f}"
    def custom_stake_amount(self, **facts): return 100 + sum(getattr(self, "last", "").encode()) % 900
"""
WATCHES_TRADES = "    def custom_exit(self, current_time, **facts): return current_time.hour == 5\n"
NEVER_RESTS = "    def bot_loop_start(self, **facts): self.is_awake = True\n"


@pytest.mark.parametrize("more", ["", WATCHES_TRADES])
@pytest.mark.parametrize("pairs", [1, 3])
def test_the_closes_that_a_backtest_passes_over_change_nothing(pairs: int, more: str) -> None:
    data = {f"{coin}USDT": walk(1_500, seed) for seed, coin in enumerate(("BTC", "ETH", "SOL")[:pairs])}
    rested, awake = (played(RESTS + more + loop, data, fee=0.001).fills for loop in ("", NEVER_RESTS))
    assert len(awake) > 100
    pd.testing.assert_frame_equal(rested, awake)


RUNS_AHEAD = """
    use_custom_stoploss = position_adjustment_enable = True
    calls = ""
    def note(self, *facts): self.calls = str(zlib.crc32(f"{self.calls} {facts}".encode()))
    def bot_loop_start(self, current_time, **facts): self.note(current_time)
    def custom_stoploss(self, trade, current_rate, current_profit, **facts):
        self.note(trade.id, current_rate, trade.max_rate, self.dp.get_analyzed_dataframe(trade.pair, "1h")[1])
        return 0.006 if current_profit > 0.004 else None
    def adjust_trade_position(self, trade, current_profit, max_stake, **facts):
        self.note(round(max_stake, 4))
        return 100 if current_profit < -0.006 and trade.nr_of_successful_entries < 3 else None
    def custom_exit(self, current_time, **facts): return current_time.hour == 5 and self.calls
    def custom_stake_amount(self, **facts): return 100 + int(self.calls) % 900
"""


@pytest.mark.parametrize("pairs", [1, 3])
def test_the_closes_that_a_backtest_decides_ahead_get_the_same_calls(pairs: int) -> None:
    """A leverage that the file never uses keeps the engine from promising a plain run."""
    data = {f"{coin}USDT": walk(1_500, seed) for seed, coin in enumerate(("SOL", "BTC", "ETH")[:pairs])}
    data["SOLUSDT"] = data["SOLUSDT"].drop(data["SOLUSDT"].index[::97])
    ahead, in_step = (played(RESTS + RUNS_AHEAD, data, fee=0.001, leverage=each).fills for each in (1, 2))
    assert len(in_step) > 100
    pd.testing.assert_frame_equal(ahead, in_step)


def test_a_stop_that_thin_volume_leaves_unfinished_sells_on_above_its_price() -> None:
    rows = candles(100, 100, 60, 60, 60, 60, 60, 60)
    rows.loc[rows.index[2], "low"] = 49
    rows.loc[rows.index[2:], "volume"] = 40
    body = f"{ENTERS_FIRST}\n    def custom_exit(self, **facts): return self.stoploss > 0"
    assert fills(played(body, rows, volume_share=0.1))[1:] == [
        (2, "sell", 4, 50),
        (3, "sell", 4, 60),
        (4, "sell", 2, 60),
    ]


@pytest.mark.parametrize(("hour", "volume"), [(1, 100), (2, 0.001)])
def test_a_stop_that_finds_no_volume_sells_in_the_next_candle(hour: int, volume: float) -> None:
    """In the candle of the entry, that order has taken all of it."""
    rows = candles(*[100] * 7)
    rows.loc[rows.index[hour], ["low", "volume"]] = (49, volume)
    body = f"{ENTERS_FIRST}\n    def custom_exit(self, **facts): return self.stoploss > 0"
    assert fills(played(body, rows, volume_share=0.1, lot=0.001))[1:] == [(hour + 1, "sell", 10, 100)]


def test_a_file_with_callbacks_trades_the_days_of_a_share() -> None:
    days = candles(100, 100, 110, 120).set_axis(pd.date_range("2024-01-02", periods=4, tz="America/New_York"))
    body = f"""{ENTERS_FIRST}
    timeframe = "1d"
    def custom_exit(self, current_rate, **facts): return current_rate > 105
    """
    assert played(body, {"ACME": days}).fills["price"].tolist() == [100, 110]


def test_the_result_counts_an_entry_that_freqtrade_locks_by_a_later_stop() -> None:
    body = f"""{ALWAYS_ENTERS}
    protections = [{{"method": "StoplossGuard", "lookback_period": 600, "trade_limit": 1, "stop_duration": 600}}]
    def confirm_trade_entry(self, pair, current_time, **facts): return current_time.hour == (1 if "BTC" in pair else 2)
    """
    result = played(body, {"BTCUSDT": candles(100, 100, 40, 40), "ETHUSDT": candles(100, 100, 100, 110)})
    counted = "note: protections: Freqtrade would leave out 1 of our 2 trades, which made 100.00 USDT."
    assert any(each.startswith(counted) for each in sentences(result, "freqtrade"))


MERGES = """
    def informative_pairs(self): return [("ETH/USDT", "4h")]
    def populate_indicators(self, frame, metadata):
        other = self.dp.get_pair_dataframe("ETH/USDT", "4h")
        return {merge}.assign(mean=lambda both: both["close"] * both["open_4h"] / both["close_4h"])
"""
HONEST = 'merge_informative_pair(frame, other, "1h", "4h")'
BY_HAND = 'frame.merge(other, on="date", how="left", suffixes=("", "_4h")).ffill()'
CALLBACK = "    def custom_exit(self, current_profit, **facts): return current_profit > 0.01"


@pytest.mark.parametrize("callback", ["", CALLBACK])
@pytest.mark.parametrize(("merge", "verdict"), [(HONEST, "passed"), (BY_HAND, "critical: The table looks ahead")])
def test_the_check_finds_a_merge_that_leaks(merge: str, verdict: str, callback: str) -> None:
    data = {"BTCUSDT": walk(120), "ETHUSDT": walk(120, 2)}
    config = {"exchange": {"pair_whitelist": ["BTC/USDT"]}}
    result = played(MERGES.format(merge=merge) + callback, data, parameters={"config": config}, check=True)
    assert set(result.fills["instrument"]) == {"BTCUSDT"}
    assert sentences(result, "look-ahead")[0].startswith(verdict)


def test_the_check_names_a_kept_frame_whose_later_rows_a_callback_can_read() -> None:
    body = """
    def populate_indicators(self, frame, metadata):
        self.closes = frame.set_index("date")["close"]
        return super().populate_indicators(frame, metadata)
    def confirm_trade_entry(self, current_time, rate, **facts): return self.closes.get(current_time, 0) > rate
    """
    [sentence] = sentences(played(body, walk(300), check=True), "look-ahead")
    assert sentence.startswith("warning: Its callbacks can read later rows of self.closes")
