"""Own columns and a function's series, as a strategy meets them."""

import subprocess
import sys
from datetime import timedelta
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd
import pytest
from notebook_parts import QUICK, in_cell, walk

from tradeswarm import EngineError, Model, backtest, sweep, train
from tradeswarm.envs import TradingEnv

HOURS = walk(400)
HOUR = pd.Timedelta(hours=1)
FOLLOW = in_cell("""
    def __init__(self, share=0.4):
        self.x, self.share = self.indicators.column("x"), share
    def on_bar(self, bar):
        self.plot("x", self.x.value)
        self.target({bar.market.symbol: self.share * (self.x.value > bar.close)}, tolerance=0.1)""")


def causal(frame: pd.DataFrame) -> pd.DataFrame:
    return frame.assign(x=frame["close"].ewm(span=10).mean())


def leaking(frame: pd.DataFrame) -> dict[str, Any]:
    return {"x": frame["close"].shift(-1), "gain": frame["close"].diff().shift(-1)}


def look_ahead(result: Any) -> str:
    (finding,) = result.findings.query("check == 'look-ahead'").itertuples()
    return f"{finding.severity}: {finding.sentence}"


def test_luck_computes_the_series_anew_for_each_history(capfd: pytest.CaptureFixture[str]) -> None:
    days = walk(120, freq="D")
    both = {"A": days, "B": walk(120, seed=2, freq="D")}
    body = """
    def __init__(self, share=0.4):
        self.x = {market.symbol: self.indicators.column("x", market=market) for market in self.markets}
    def on_bars(self, bars):
        self.target({bar.market.symbol: 0.4 * (%s > bar.close) for bar in bars}, tolerance=0.1)"""
    by_column = in_cell(body % "self.x[bar.market.symbol].value")
    options = {"series": lambda frame: {"x": frame["open"]}, "luck": 3, **QUICK}
    expected = backtest(in_cell(body % "bar.open"), both, **options).summary["luck"]["outcomes"]
    for result in (backtest(by_column, both, **options), sweep(by_column, both, vary={"share": [1, 2]}, **options)):
        assert result.summary["luck"]["outcomes"] == expected
        assert result.summary["luck"]["recomputed"] == ["x"]
        assert not result.findings["sentence"].str.contains("real values|real price").any()
    assert capfd.readouterr() == ("", "")


def test_luck_names_a_function_that_fails_on_a_history_or_reads_a_real_average() -> None:
    days = causal(walk(300, freq="D")).rename(columns={"x": "mean"})
    days["unused"] = days["mean"]
    calls = iter([1, 0])

    def halfway(frame: pd.DataFrame) -> dict[str, Any]:
        return {"x": (frame["mean"] + frame["close"]) * (0.5 / next(calls, 1))}

    luck = backtest(FOLLOW, days, series=halfway, luck=2, **QUICK).summary["luck"]
    assert luck["failed"] == 1
    assert "series: ZeroDivisionError" in luck["sentence"]
    assert "The column mean follows the real price" in luck["sentence"]


def test_a_causal_function_passes_and_the_same_column_made_beforehand_does_not(
    capfd: pytest.CaptureFixture[str],
) -> None:
    result = backtest(FOLLOW, HOURS, series=causal, timeout="10m")
    beforehand = backtest(FOLLOW, causal(HOURS), timeout="10m")
    assert capfd.readouterr() == ("", "")
    assert result.plots["x"][HOURS.shift(freq="1h").index].tolist() == pytest.approx(causal(HOURS)["x"].tolist())
    pd.testing.assert_frame_equal(result.fills, beforehand.fills)
    assert look_ahead(result).startswith("passed: ")
    assert look_ahead(beforehand).startswith("not checked: ")
    subprocess.run([sys.executable, "-m", "tradeswarm", "replay", result.run], check=True)


def test_a_variable_of_the_notebook_is_not_checked() -> None:
    body = "\n def on_bar(self, bar): self.target({'DATA': 0.5 * (closes.max() > bar.close)})"
    finding = look_ahead(backtest(in_cell(body, closes=HOURS["close"].to_numpy()), HOURS[:50], timeout="10m"))
    assert finding.startswith("not checked: Look-ahead could not be checked in the data that Mine takes from closes")


def test_a_leak_is_in_the_report_of_every_command() -> None:
    tested = backtest(FOLLOW, HOURS, series=leaking, timeout="10m")
    swept = sweep(FOLLOW, HOURS, series=leaking, vary={"share": [0.3, 0.6]}, timeout="10m")
    learner = in_cell("\n features = {'gain': {'column': 'gain'}}\n def on_bar(self, bar): pass")
    trained = train(learner, HOURS, series=leaking, ahead="1h")
    assert trained.scores["score"]["logistic"] > 0.99
    assert trained.verdict == "looks ahead"
    for result in (tested, swept, trained):
        assert look_ahead(result).startswith('critical: The column "x" looks ahead: for DATA at 2024-01-')
    for report in (tested.run / "report.html", swept.run / "report.html", trained.report):
        assert "looks ahead: for DATA at 2024-01-" in report.read_text()


def test_a_function_gets_each_symbol_of_files_with_extra_data_as_it_was_known() -> None:
    frames = {"AAA": HOURS, "BBB": walk(400, seed=2)}
    Path("data").mkdir()
    for symbol, frame in frames.items():
        frame[::-1].rename(columns=str.title).assign(Remark="text").to_csv(f"data/{symbol}.csv", sep=";")
    mood = pd.Series(np.arange(20.0), pd.date_range("2023-12-30", periods=20), name="mood")
    options = {"extra_data": mood, "extra_delay": timedelta(hours=3), "start": HOURS.index[5], **QUICK}
    plots = backtest(FOLLOW, "data", series=lambda frame: {"x": frame["close"] + frame["mood"]}, **options).plots
    known = mood.tz_localize("UTC").shift(freq="27h").reindex(plots.index, method="ffill")
    for (_, seen), frame in zip(plots.items(), frames.values(), strict=True):
        assert seen.tolist() == pytest.approx((frame["close"].shift(freq="1h")[5:] + known).tolist())


@pytest.mark.parametrize(("rules", "rows"), [(None, 400), ("no-files-as-meant", 399)])
def test_a_function_gets_the_candles_as_the_chosen_rules_read_them(rules: str | None, rows: int) -> None:
    HOURS.assign(volume=["1000"] * 200 + ["unknown"] + ["1000"] * 199).to_csv("DATA.csv")
    lengths = []

    def count(frame: pd.DataFrame) -> pd.DataFrame:
        lengths.append(len(frame))
        return causal(frame)

    backtest(FOLLOW, "DATA.csv", series=count, rules=rules, **QUICK)
    assert lengths == [rows]


@pytest.mark.parametrize("zone", [None, "America/New_York"])
def test_a_function_gets_the_names_and_times_of_the_users_frame(zone: str | None) -> None:
    days = walk(40).rename(columns=str.title).set_axis(pd.bdate_range("2024-02-20", periods=40, tz=zone))

    def copy(frame: pd.DataFrame) -> Any:
        assert frame.index.equals(days.index)
        return frame["Close"].rename("x")

    assert backtest(FOLLOW, days, series=copy, **QUICK).plots["x"].tolist() == days["Close"].tolist()


@pytest.mark.parametrize(
    ("index", "known"),
    [
        (pd.date_range("2024-01-02", periods=2), "2024-01-04 00:00"),
        (pd.date_range("2024-01-02", periods=2, tz="Asia/Tokyo"), "2024-01-03 15:00"),
        (pd.date_range("2024-01-02 08:00", periods=2), "2024-01-03 08:00"),
        (pd.period_range("2024-01-02", periods=2, freq="W"), "2024-01-15 00:00"),
    ],
)
def test_extra_data_counts_from_the_end_of_its_day_or_period(index: Any, known: str) -> None:
    plots = backtest(FOLLOW, HOURS, extra_data={"x": pd.Series([1, 2], index)}, **QUICK).plots
    assert plots["x"].idxmax() == pd.Timestamp(known, tz="UTC")


def test_extra_data_on_the_opening_times_gets_a_warning() -> None:
    with pytest.warns(UserWarning, match="the candles' opening times"):
        backtest(FOLLOW, HOURS, extra_data=causal(HOURS)["x"], **QUICK)


def test_habits_from_other_backtesters_get_advice() -> None:
    strategy = in_cell("\n def on_bar(self, bar): bar.enter")
    with (
        pytest.warns(UserWarning, match='"enter" would stay 1 for ever'),
        pytest.raises(EngineError, match=r'declare self\.indicators\.column\("enter"\)'),
    ):
        backtest(strategy, HOURS, series=lambda f: {"enter": np.where(f["close"] > f["open"], 1, np.nan)}, **QUICK)


def test_a_model_meets_the_columns_that_it_has_learned() -> None:
    trained = train(None, HOURS, series=lambda frame: {"gain": frame["close"].pct_change(3)}, ahead="1h")
    assert "look-ahead" not in trained.findings["check"].tolist()
    body = "\n models = {'up': UP}\n def on_bar(self, bar): self.plot('up', self.models['up'].forecast())"
    strategy = in_cell(body, UP=Model(trained.model))
    Path("up.ts").write_text(f'export const models = {{ up: "{trained.model}" }};')

    def rewritten(frame: pd.DataFrame) -> Any:
        return {"gain": frame["close"].diff(3) / frame["close"].shift(3), "other": frame["high"]}

    assert backtest(strategy, walk(100, seed=2), series=rewritten, **QUICK).plots["up"].nunique() > 50
    for source in (strategy, "up.ts"):
        with pytest.raises(ValueError, match="no longer computes gain as it did"):
            backtest(source, HOURS, series=lambda frame: {"gain": 100 * frame["close"].pct_change(3)}, **QUICK)


GAINS = HOURS["close"].pct_change().rename("gain")


@pytest.mark.parametrize(
    "settings",
    [
        {"data": HOURS, "series": lambda frame: {"gain": frame["close"].pct_change()}},
        {"data": HOURS.assign(gain=GAINS), "series": ["gain"]},
        {"data": HOURS, "extra_data": GAINS, "extra_delay": HOUR, "funding": 0 * GAINS[8::8]},
    ],
    ids=["function", "column", "extra_data"],
)
def test_the_portfolio_observes_series(settings: dict[str, Any]) -> None:
    with TradingEnv("portfolio", steps=10, **settings) as env:
        observation, info = env.reset(seed=1)
        seen = observation[env.observation_names.index("DATA.gain")]
    assert seen == pytest.approx(GAINS[pd.Timestamp(info["timeMs"], unit="ms", tz="UTC") - HOUR])


def test_the_portfolio_warns_of_a_leak() -> None:
    with pytest.warns(UserWarning, match="looks ahead"):
        TradingEnv("portfolio", data=HOURS, series=leaking, steps=10).close()
