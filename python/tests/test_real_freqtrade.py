"""Holds our reading of Freqtrade's files against the real Freqtrade, whose Python TRADESWARM_TEST_FREQTRADE names."""

import importlib.metadata
import json
import os
import subprocess
from datetime import datetime
from pathlib import Path
from typing import Any

import pandas as pd
import pytest
from notebook_parts import QUICK, walk

from tradeswarm import backtest
from tradeswarm.freqtrade import fates, stand_in, timeframes
from tradeswarm.freqtrade.interface import IStrategy
from tradeswarm.freqtrade.signals import signals_of
from tradeswarm.strategy.loading import load_strategy

ROOT = Path(__file__).parents[2]
FILES = ROOT / "test/freqtrade"
RECORDINGS = ROOT.parent / "shared/data"
REAL_PYTHON = os.environ.get("TRADESWARM_TEST_FREQTRADE", "")
FEE = 0.001
STRATEGIES = ["BandRebound", "OldCross", "BothWays", "TunedClock", "SlowTrend"]
REASONS = {"stop": "stop_loss", "takeProfit": "roi", "time": "roi", "trailingStop": "trailing_stop_loss"}

pytestmark = pytest.mark.skipif(not REAL_PYTHON, reason="it needs Freqtrade: run .ci/run freqtrade")


def ask(question: str, **given: object) -> Any:
    request = json.dumps({"ask": question, **given})
    command = [REAL_PYTHON, "-B", str(FILES / "real_freqtrade.py")]
    return json.loads(subprocess.run(command, input=request, text=True, stdout=subprocess.PIPE, check=True).stdout)


@pytest.fixture(scope="module")
def candles() -> pd.DataFrame:
    """Two years of BTC's hours, or a random walk without the recordings."""
    if not RECORDINGS.exists():
        return walk(17_520)
    [file] = (RECORDINGS / "market/candles").glob("BTCUSDT_perp_1h_*.gz")
    rows = pd.read_csv(file, index_col=0).rename(columns={"volume_base": "volume"})
    return rows.set_axis(pd.to_datetime(rows.index, unit="s", utc=True)).loc["2021":"2022"]


def test_the_strategies_run_here_without_freqtrade() -> None:
    assert "freqtrade" not in {each.name for each in importlib.metadata.distributions()}


def test_each_name_of_the_real_class_has_one_fate_and_the_same_default() -> None:
    real = ask("names")
    ours = [*fates.HONOURED, *fates.NAMED_IF_DIFFERENT, *fates.REFUSED_WHEN_USED, *fates.OLD_SPELLINGS]
    ours += [*fates.CALLBACKS, *fates.FREQAI_METHODS, *fates.BOT_METHODS]
    assert len(ours) == len(set(ours))
    assert len(real["names"]) > 90
    assert set(real["names"]) - set(ours) == set()
    assert {name: getattr(IStrategy, name) for name in real["defaults"]} == real["defaults"]
    assert set(real["exports"]) - set(stand_in._MEMBERS) == set()


def test_the_functions_on_timeframes_agree() -> None:
    names, time = ["1m", "5m", "4h", "1d", "3d", "1w", "1M"], "2024-12-19T13:47:05+00:00"
    steps = (timeframes.timeframe_to_prev_date, timeframes.timeframe_to_next_date)
    ours = [
        [
            timeframes.timeframe_to_seconds(name),
            *(step(name, datetime.fromisoformat(time)).isoformat() for step in steps),
        ]
        for name in names
    ]
    assert ours == ask("openings", timeframes=names, time=time)


@pytest.mark.parametrize("name", STRATEGIES)
def test_signals_and_trades_equal_freqtrades(name: str, candles: pd.DataFrame, tmp_path: Path) -> None:
    candles.to_csv(tmp_path / "candles.csv", index_label="date")
    real = ask("backtest", name=name, candles="candles.csv", is_futures=name == "BothWays", fee=FEE)

    table: Any = load_strategy(FILES / f"{name}.py")
    strategy = table._as_written.variant({}).strategy
    candles.attrs.update(symbol="BTCUSDT", base="BTC", quote="USDT")
    flags = pd.DataFrame(signals_of(strategy, candles)).reindex(columns=list(real["signals"]), fill_value=False)
    longs = flags.enter_long & ~flags.exit_long & ~flags.enter_short
    shorts = flags.enter_short & ~flags.exit_short & ~flags.enter_long
    assert ["long" if long else "short" if short else None for long, short in zip(longs, shorts, strict=True)] == real[
        "entries"
    ]
    assert longs.sum() > 100
    if strategy.use_exit_signal:
        for column in flags if strategy.can_short else ("enter_long", "exit_long"):
            assert flags[column].tolist() == real["signals"][column], column
            assert flags[column].sum() > 100

    result = backtest(
        FILES / f"{name}.py", {"BTCUSDT": candles}, parameters={"stake_amount": 1e5}, cash=1e7, fee=FEE, **QUICK
    )
    theirs = pd.DataFrame(real["trades"])
    theirs[["entry", "exit"]] = theirs[["entry", "exit"]].apply(pd.to_datetime)
    both = result.trades.merge(theirs, left_on=["entry_time", "side"], right_on=["entry", "side"])
    assert len(both) > 100
    assert (both["tag"].fillna("") == both["enter_tag"].fillna("")).all()
    # Freqtrade may fill a trailing stop in the candle that has moved it, and then enters again sooner.
    is_trailed = both["reason"] == "trailing_stop_loss"
    assert is_trailed.any() == strategy.trailing_stop
    assert (both["exit_time"] >= both["exit"])[is_trailed].all()
    assert len(both) / len(theirs) > (0.5 if strategy.trailing_stop else 0.97)

    # A few others differ where rounding to a tick decides, or where a candle reaches two exits.
    is_signal = both["reason"] == "exit_signal"
    reasons = both["exit_tag"].fillna("signal").where(is_signal, both["reason"])
    is_same_exit = (both["exit_time"] == both["exit"]) & (both["exit_reason"].replace(REASONS) == reasons)
    is_same_price = (both["exit_price"] / both["price"] - 1).abs() < 1e-4
    # If the price has passed a step that began between two closes, Freqtrade takes less than the next opening.
    is_at_opening = (both["reason"] == "roi") & (both["exit_price"] == both["exit_time"].map(candles["open"]))
    is_same = is_same_exit & (is_same_price | is_at_opening)
    assert is_same[~is_trailed].mean() > 0.97
    assert not strategy.trailing_stop or is_same[is_trailed].mean() > 0.3
