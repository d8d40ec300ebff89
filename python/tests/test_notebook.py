"""A first notebook: one engine, the newest code, weights, and advice that is spelt in Python."""

import json
import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import pandas as pd
import pytest
from notebook_parts import engine_pids, hashes_of, in_cell, walk

import tradeswarm
from tradeswarm.spelling import with_python_names, with_python_options

DAYS = walk(120, freq="D")
ABOVE_MEAN = """
    def weights(self, candles):
        return (candles.close > candles.close.rolling({}).mean()) * 0.5"""


def test_calls_share_an_engine_and_equal_a_fresh_command() -> None:
    first = tradeswarm.backtest(in_cell(ABOVE_MEAN.format(5), base="TableStrategy"), DAYS)
    engine = engine_pids()
    edited = tradeswarm.backtest(in_cell(ABOVE_MEAN.format(20), base="TableStrategy"), DAYS)
    given = tradeswarm.backtest((DAYS["close"] > DAYS["close"].rolling(20).mean()) * 0.5, DAYS)
    assert len(engine) == 1
    assert engine_pids() == engine

    stored = json.loads((edited.run / "backtest.json").read_text())
    command = ["backtest", stored["code"][0]["path"], "--data", stored["data"][0]["path"], "--quiet"]
    subprocess.run([sys.executable, "-m", "tradeswarm", *command], check=True, stdout=subprocess.DEVNULL)
    assert Path("runs/latest").resolve() not in (edited.run, given.run)
    assert hashes_of(Path("runs/latest")) == hashes_of(edited.run) != hashes_of(first.run)

    pd.testing.assert_frame_equal(given.equity, edited.equity)
    assert edited.findings.set_index("check")["severity"]["look-ahead"] == "passed"
    assert given.overview is not None
    # Heavier doubts must not push it out of sight.
    doubted = replace(
        given, overview={**given.overview, "doubts": [], "otherDoubts": given.findings.to_dict("records")}
    )
    assert "Look-ahead cannot be checked" in repr(doubted)
    unfolded = given._repr_html_().partition("<details>")[0]
    assert "Look-ahead cannot be checked in weights that were computed beforehand" in unfolded
    assert given.summary["verdict"]["text"] in unfolded
    assert f"buy and hold {given.benchmark['total_return']:+.1%}" in unfolded


def test_tab_finds_the_calls_and_pandas_stays_optional() -> None:
    assert {"backtest", "sweep", "train", "Strategy", "TableStrategy"} <= set(dir(tradeswarm))
    script = """
import sys
sys.modules["pandas"] = None
from tradeswarm import *
import tradeswarm
tradeswarm.TableStrategy
tradeswarm.backtest"""
    stderr = subprocess.run([sys.executable, "-c", script], capture_output=True, text=True, check=False).stderr
    assert stderr.endswith("ImportError: tradeswarm.backtest needs pandas: pip install pandas cloudpickle\n")


@pytest.mark.parametrize(
    ("advice", "in_python"),
    [
        ("raise it with --limit drawdownMax=46%.", 'raise it with limit={"drawdownMax": "46%"}.'),
        ("leave out --no-check.", "leave out check=False."),
        ("--check goes further.", "check=True goes further."),
        ("use finer data with --interval.", "use finer data with interval=."),
        ("--from and --to set the period", "start= and end= set the period"),
        ("test with --from 2024-01-02T10:00.", 'test with start="2024-01-02T10:00".'),
        ("as in --min-notional 5, or --slippage 0.05%", 'as in min_notional=5, or slippage="0.05%"'),
        ("(--stamps open keeps them)", '(stamps="open" keeps them)'),
        ("--market has one market for all", "market= has one market for all"),
        ("try --set oversold=25 --set short=true", 'try parameters={"oversold": 25, "short": True}'),
        ("give it --weight Dip=0.", 'give it weights={"Dip": 0}.'),
        ("as in --data a.csv --data b.csv. Candles", 'as in data=["a.csv", "b.csv"]. Candles'),
        ("as in --data binance=FILE", 'as in data="binance=FILE"'),
        ("option '--cash <amount>' is invalid", "option 'cash=' is invalid"),
        ("tradeswarm data download X --out data/, or --lot", "tradeswarm data download X --out data/, or lot="),
        ("NODE_OPTIONS=--max-old-space-size=2048 or a--b.csv", None),
        ("failed\nTraceback (most recent call last):\n  x = --count", None),
    ],
)
def test_advice_is_spelt_in_python(advice: str, in_python: str | None) -> None:
    assert with_python_options(advice) == (in_python or advice)


def test_advice_on_code_is_spelt_in_python() -> None:
    assert with_python_names("raise bars.warmUp, or use --check") == "raise bars.warm_up, or use check=True"
