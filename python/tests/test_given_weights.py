"""`backtest(weights, candles)`."""

import subprocess
import sys
from typing import Any

import numpy as np
import pandas as pd
import pytest
from notebook_parts import QUICK, walk

from tradeswarm import BacktestResult, EngineError, backtest, sweep

HOURS = walk(12).assign(open=100.0, high=100.0, low=100.0, close=100.0)
TIMES = pd.DatetimeIndex(HOURS.index)
PAIR = {"A": HOURS, "B": HOURS}
HALF = pd.Series([0.5, 0.0], TIMES[[2, 5]])
TRADES = [(3, "DATA", 50), (6, "DATA", -50)]


def trades_of(weights: Any, data: Any = HOURS, **options: Any) -> list[tuple[int, str, float]]:
    """The row, the symbol and the signed quantity of each fill."""
    fills = backtest(weights, data, fee=0, **QUICK, **options).fills
    signed = fills["qty"].where(fills["side"] == "buy", -fills["qty"])
    return list(zip(TIMES.get_indexer(pd.Index(fills["time"])).tolist(), fills["instrument"], signed, strict=True))


@pytest.mark.parametrize(
    "weights",
    [
        HALF,
        HALF.reindex(TIMES),
        HALF.reindex(TIMES).astype("Float64"),
        HALF[::-1].rename("close"),
        HALF.tz_localize(None),
        HALF.tz_convert("Asia/Tokyo"),
        HALF.to_frame("mine"),
    ],
)
def test_a_row_is_traded_at_the_next_opening(weights: Any) -> None:
    assert trades_of(weights) == TRADES


def test_true_is_all_of_the_equity() -> None:
    assert trades_of(HALF > 0, leverage=2) == [(3, "DATA", 100), (6, "DATA", -100)]


def test_weights_name_their_symbols() -> None:
    wide = pd.DataFrame({"A": [0.5, np.nan, np.nan], "B": [-0.2, np.nan, 0.1]}, TIMES[[2, 4, 5]])
    expected = [(3, "A", 50), (3, "B", -20), (6, "A", -50), (6, "B", 10), (6, "B", 20)]
    assert sorted(trades_of(wide, PAIR)) == expected
    assert sorted(trades_of(wide.stack().dropna().swaplevel(), PAIR)) == expected
    assert trades_of(HALF.rename("B"), PAIR) == [(3, "B", 50), (6, "B", -50)]


def test_a_period_a_file_and_a_zone_apply_to_the_weights_too() -> None:
    assert trades_of(HALF, end=TIMES[5]) == TRADES[:1]
    HOURS.tz_convert("America/New_York").tz_localize(None).to_csv("DATA.csv", index_label="time")
    local = HALF.tz_convert("America/New_York").tz_localize(None)
    assert trades_of(local, "DATA.csv", time_zone="America/New_York") == TRADES


@pytest.mark.parametrize("zone", [None, "UTC", "America/New_York"])
def test_dates_meet_the_daily_candles_of_a_share(zone: str | None) -> None:
    days = HOURS.set_axis(pd.bdate_range("2024-03-04", periods=12, tz=zone))
    described = {"AAPL": {"kind": "share", "time_zone": "America/New_York"}}
    weights = pd.Series([0.5, 0], days.index[[0, 10]])
    fills = backtest(weights, {"AAPL": days}, instruments=described, **QUICK).fills
    assert fills["trading_day"].dt.strftime("%m-%d").tolist() == ["03-05", "03-19"]


@pytest.mark.parametrize(("freq", "day"), [("W-FRI", "01-15"), ("MS", "03-01")])
def test_a_week_or_a_month_trades_once_it_is_over(freq: str, day: str) -> None:
    candles = walk(12, freq=freq).tz_localize(None)
    assert f"{backtest(pd.Series(0.5, candles.index[[1]]), candles, **QUICK).fills['time'][0]:%m-%d}" == day


def test_a_tolerance_spares_small_trades_and_the_run_replays() -> None:
    candles = walk(100)
    results: list[BacktestResult] = [
        backtest(pd.Series(0.5, candles.index), candles, parameters={"tolerance": each}) for each in (0, 0.2)
    ]
    assert len(results[0].fills) > 50
    assert len(results[1].fills) == 1
    subprocess.run([sys.executable, "-m", "tradeswarm", "replay", results[0].run], check=True)


@pytest.mark.parametrize(
    ("weights", "data", "message"),
    [
        (HALF, PAIR, "the candles have A, B, so name the Series"),
        (HALF.to_frame("BTCUSD"), {"BTCUSDT": HOURS}, "no symbol BTCUSD; did you mean BTCUSDT"),
        (HOURS, HOURS["close"], "the weights come first"),
        (HALF, {"A@binance": HOURS}, "the candles of one venue"),
        ([HALF, HALF], HOURS, "give finished weights alone"),
        (HALF.shift(freq="10h"), HOURS, "no candle opens at 2024-01-01 12:00"),
        (HALF.shift(freq="-3h"), HOURS, "no candle opens at 2023-12-31 23:00"),
        (HALF.shift(freq="30min"), HOURS, "no candle opens at 2024-01-01 02:30"),
        (HALF.set_axis(pd.to_datetime(["2024-01-02", "2024-02-01"])), walk(9, freq="D"), "opens on 2024-02-01"),
        (HALF.replace(0.0, np.inf), HOURS, "found inf for DATA at 2024-01-01 05:00"),
        (HALF * np.nan, HOURS, "all are NaN"),
        (HALF[:0], HOURS, "the frame is empty"),
        (HALF.astype(str), HOURS, "expected numbers or booleans for DATA"),
        (HALF.reset_index(drop=True), HOURS, "opening times as the index, found 0"),
        (pd.concat([HALF, HALF]), HOURS, "two rows for 2024-01-01 02:00"),
        (HALF.tz_localize(None), HOURS.tz_convert("Asia/Tokyo"), r'use tz_localize\("Asia/Tokyo"\)'),
        (HALF.to_numpy(), HOURS, "a Series or frame of weights, found ndarray"),
    ],
)
def test_bad_weights_are_named(weights: Any, data: Any, message: str) -> None:
    with pytest.raises((TypeError, ValueError, EngineError), match=message):
        backtest(weights, data)


def test_what_needs_a_rule_refuses_weights() -> None:
    weights: Any = HALF
    with pytest.raises(ValueError, match=r"luck: .* use a TableStrategy"):
        backtest(weights, HOURS, luck=9)
    with pytest.raises(TypeError, match="sweep needs a class or a file"):
        sweep(weights, HOURS)
