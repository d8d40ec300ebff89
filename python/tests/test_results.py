"""Sweeps, training, and what a notebook shows."""

import re
from dataclasses import replace
from datetime import timedelta
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd
import pytest
from notebook_parts import QUICK, in_cell, walk

from tradeswarm import BacktestResult, EngineError, Model, backtest, display, sweep, train

DAYS = walk(400, freq="D")
TREND = in_cell("""
    def __init__(self, length=5, share=0.5, note=""):
        self.mean, self.share = self.indicators.sma(length), share
    def on_bar(self, bar):
        self.target({"DATA": self.share * (bar.close > self.mean.value)}, tolerance=0.1)""")


def test_the_best_of_a_sweep_is_repeated_by_a_backtest() -> None:
    notes = ["<img src=x>, too", "7"]
    vary: Any = {"length": np.array([5, 20]), "note": notes, "share": [0.8]}
    result = sweep(TREND, DAYS, vary=vary, walk_forward=(200, 100), cash_rate=0.04, timeout="10m")
    assert set(result.variants.index) == {(length, note) for length in (5, 20) for note in notes}
    assert result.variants["score"].is_monotonic_decreasing
    assert result.folds["start"].tolist() == [DAYS.index[219], DAYS.index[319]]
    assert result.parameters["share"] == 0.8
    walked = result.summary["walkForward"]["totalReturn"]
    assert result.out_of_sample_equity is not None
    assert result.out_of_sample_equity["equity"].iloc[-1] == pytest.approx(10_000 * (1 + walked))
    assert repr(result).splitlines()[1] == f"Return, walked forward: {walked:+.1%}"
    again = backtest(TREND, DAYS, parameters=result.parameters, start=result.start, cash_rate=0.04, **QUICK)
    pd.testing.assert_frame_equal(result.best.fills, again.fills)
    assert result.best.benchmark["sharpe"] == again.benchmark["sharpe"]
    assert again.summary["interest"] > 0
    assert again.by_side.loc["long", "profit"] == pytest.approx(again.trades["profit"].sum())
    assert again.equity["trading_day"].iloc[1] == DAYS.index[19].tz_localize(None)
    assert "&lt;img" in result._repr_html_()
    assert "<img" not in result._repr_html_()


@pytest.mark.parametrize("values", [[], [None, 1], [(1, 2), (3, 4)], [float("nan"), 1]])
def test_values_that_cannot_be_varied_are_named(values: list[object]) -> None:
    with pytest.raises((TypeError, ValueError), match=r"vary\.length"):
        sweep(TREND, DAYS, vary={"length": values})


def test_a_class_trains_the_model_that_it_will_use() -> None:
    body = """
    features = {"strength": {"indicator": "rsi", "parameters": [14]}}
    models = {"up": UP}
    def on_bar(self, bar): self.plot("up", self.models["up"].forecast())"""
    strategy = in_cell(body, UP=Model("up.json"))
    result = train(strategy, DAYS, ahead=timedelta(days=1), hold_out=0.4, out="up.json")
    assert result.features.index.tolist() == ["strength"]
    assert result.scores["score"]["constant"] == 0.5
    assert result.verdict in result._repr_html_()
    assert backtest(strategy, DAYS, start=result.unseen_from, **QUICK).plots["up"].nunique() == pytest.approx(
        154, abs=3
    )


def test_a_cell_shows_the_result_and_nothing_else(
    monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("FORCE_COLOR", "1")
    result = backtest(TREND, DAYS, **QUICK)
    with pytest.raises(EngineError, match="did you mean slippage="):
        backtest(TREND, DAYS, slipage="1bp")
    assert capfd.readouterr() == ("", "")
    assert result.overview is not None
    doubt = {"check": "profit", "severity": "critical", "sentence": "<script>"}
    marked = replace(result, overview={**result.overview, "madeUp": "Made-up <b>", "doubts": [doubt]})
    html = marked._repr_html_()
    in_order = [
        "Made-up &lt;b&gt;",
        result.summary["verdict"]["text"],
        f"{result.performance['total_return']:+.1%}",
        f"buy and hold {result.benchmark['total_return']:+.1%}",
        "<polyline",
        "<polyline",
        "&lt;script&gt;",
        "<details>",
    ]
    assert re.search(".*".join(map(re.escape, in_order)), html)
    assert "<script" not in html
    assert re.match(r"Made-up <b>\n.*\nVerdict: .*Buy and hold.*<script>", repr(marked), re.DOTALL)


def test_a_long_curve_stays_small_and_keeps_its_extremes() -> None:
    equity = pd.Series(100.0, pd.date_range("2024", periods=200_000, freq="s"))
    assert "nan" not in display.curve(equity) + display.curve(equity[:1])
    equity.iloc[777] = 50
    equity.iloc[778] = 150
    curve = display.curve(equity)
    assert len(curve) < 20_000
    assert set(re.findall(r"\.\d,([\d.]+)", curve)) == {"0.0", "85.0", "170.0"}


def test_a_maker_shows_the_parts_of_its_profit() -> None:
    maker = {"spread": 1.5, "inventory": -2.0, "profit": -0.5, "units": {"spread": 150, "inventory": -200, "fees": 0}}
    findings = pd.DataFrame(columns=["check", "severity", "sentence"])
    none = pd.DataFrame()
    equity = DAYS.assign(equity=1.0)
    result = BacktestResult(pd.Series(), equity, none, none, none, findings, {"maker": maker}, Path("run"))
    assert repr(result).split()[:6] == ["spread", "1.5", "inventory", "-2.0", "profit", "-0.5"]
    assert "+1.50" in result._repr_html_()


def test_a_rerun_under_the_limits_of_a_desk_stands_beside_the_result() -> None:
    weights = pd.Series([0.9, 0.0, 0.9], DAYS.index[[0, 5, 7]])
    closes = pd.Series([100.0, 100, 100, 92, 84, 77, 68, 68, 68, 68, 68, 100, 140], DAYS.index[:13])
    result = backtest(weights, closes, **QUICK)
    stated = backtest(weights, closes, limit={"dailyLossMax": "10%", "drawdownMax": "25%"}, **QUICK)
    assert result.with_default_limits is not None
    assert result.with_default_limits["total_return"] == stated.performance["total_return"] < 0
    assert stated.with_default_limits is None
    assert "With limits" in repr(result)
    assert f"limits {stated.performance['total_return']:+.1%}" in result._repr_html_()
