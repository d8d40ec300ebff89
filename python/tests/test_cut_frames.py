"""The look-ahead check of a function, without the engine."""

import functools
import sqlite3
from contextlib import closing
from types import SimpleNamespace
from typing import Any

import numpy as np
import pandas as pd
import pytest
import talib
import talib.abstract
from notebook_parts import in_cell, walk

from tradeswarm.series import look_ahead
from tradeswarm.series.candles import Candles
from tradeswarm.series.columns import columns_of
from tradeswarm.series.look_ahead import Outcome, check_function, check_variables

FRAME = walk(5000)
CENTRED = FRAME["close"].rolling(11, center=True).mean()


def function_of(expression: str, **variables: object) -> Any:
    names = {"__name__": "__main__", "np": np, "pd": pd, "talib": talib, **variables}
    return eval(f"lambda f: {{'x': {expression}}}", names)


def check(function: Any, *frames: pd.DataFrame) -> Outcome:
    markets = [
        Candles(f"S{at}", frame, pd.DataFrame(), list(frame.columns[5:]), [])
        for at, frame in enumerate(frames or [FRAME])
    ]
    (outcome,) = check_function(function, [(each, columns_of(function, each.frame)) for each in markets])
    return outcome


@pytest.mark.parametrize(
    "expression",
    [
        "f.close.rolling(11, center=True).mean()",
        "f.close.shift(-1)",
        "f.close.shift(-1).dropna()",
        "1e-20 * f.close.shift(-1).ffill()",
        "(f.close - f.close.mean()) / f.close.std()",
        "f.close.rolling(2).mean().bfill()",
        "f.close.mask(np.arange(len(f)) == 3210).bfill()",
        "f.close.mask(f.close.pct_change() > 0.03).interpolate()",
        "f.close.resample('D').last()",
        "f.close.groupby(f.index.date).transform('max')",
        "f.close.clip(upper=f.close.quantile(0.999))",
        "f.high == f.high.rolling(401, center=True).max()",
        "(f.high == f.high.rolling(401, center=True).max()).shift(199)",
        "f.low.where(f.low == f.low.rolling(401, center=True).min()).shift(199).ffill()",
        "f.close.pct_change().shift(-1) > 0.033",
        "(f.close > f.open) | (f.close.pct_change().shift(-1).abs() > 0.033)",
        "np.gradient(f.close)",
        "np.roll(f.close, 1)",
    ],
)
def test_a_leak_is_found(expression: str) -> None:
    outcome = check(function_of(expression))
    assert outcome.severity == "critical"
    assert outcome.sentence.startswith('The column "x" looks ahead: for S0 at 2024-')


@pytest.mark.parametrize("seed", range(5))
def test_one_planted_flag_is_named_among_many_rows_and_symbols(seed: int) -> None:
    frames = [walk(5000, seed + at) for at in range(20)]
    random = np.random.default_rng(seed)
    symbol = int(random.integers(20))
    row = int(random.integers(4990))
    frames[symbol].iloc[row + 1, 4] = 1e6 + 1
    sentence = check(function_of("f.volume.shift(-1) > 1e6"), *frames).sentence
    assert f"for S{symbol} at {FRAME.index[row]} it is 1, but 0" in sentence


@pytest.mark.parametrize(
    "expression",
    [
        "f.close.ewm(span=LENGTHS['slow']).mean() / f.close.rolling(20).std()",
        "f.close.pct_change().rolling(30).skew() + f.close.pct_change().rolling(30).kurt()",
        "((f.close - f.close.expanding().mean()) / f.close.expanding().std()).dropna()",
        "(f.high == f.high.rolling(41, center=True).max()).shift(20)",
        "f.close.resample('D').last().shift().reindex(f.index, method='ffill')",
        "f.index.day_of_week + f.index.hour + f.index.month",
        "f.to_numpy('float32') @ np.linspace(0, 1, 5, dtype='float32')",
        "talib.EMA(talib.RSI(f.close), 50) + talib.MACD(f.close)[2] + talib.ADX(f.high, f.low, f.close)",
        "RSI(f)",
    ],
)
def test_a_causal_function_passes(expression: str) -> None:
    outcome = check(function_of(expression, LENGTHS={"slow": 50}, RSI=vars(talib.abstract)["RSI"]))
    assert outcome.severity == "passed", outcome.sentence


@pytest.mark.parametrize(
    ("expression", "known"),
    [
        ("known.loc[f.index]", CENTRED),
        ("known", CENTRED),
        ("f.close - known[:len(f)]", CENTRED.to_numpy()),
        ("known[:len(f)]", (CENTRED > 900).tolist()),
        ("f.close - known", float(CENTRED.mean())),
        ("f.close - known.mean_[0]", SimpleNamespace(mean_=np.array([CENTRED.mean()]))),
        ("known(f.index)", functools.partial(CENTRED.reindex)),
        ("globals()['known'].values[:len(f)]", CENTRED),
        ("known(f)['x']", function_of("known.values[:len(f)]", known=CENTRED)),
    ],
)
def test_what_was_computed_beforehand_is_not_checked(expression: str, known: object) -> None:
    outcome = check(function_of(expression, known=known))
    assert outcome.severity == "not checked"
    assert "takes data from known" in outcome.sentence


@pytest.mark.parametrize(
    ("expression", "reason"),
    [
        ("np.load('known.npy')[:len(f)]", "takes data from known.npy"),
        ("f.close + db.execute('SELECT 1').fetchone()[0]", "takes data from db"),
        ("f.centred > f.close", "made beforehand (centred)"),
        ("f.index < '2024-03-01'", "looked up by date"),
        ("f.close + 1e-9 * len(f)", "may be rounding"),
        ("np.random.rand(len(f))", "a second call gave other values"),
        ("f.close / f.close.iloc[4000]", "fails on the rows up to 2024-06"),
    ],
)
def test_what_cuts_cannot_see_is_not_checked(expression: str, reason: str) -> None:
    np.save("known.npy", CENTRED)
    with closing(sqlite3.connect(":memory:")) as db:
        outcome = check(function_of(expression, db=db), FRAME.assign(centred=CENTRED))
    assert outcome.severity == "not checked"
    assert reason in outcome.sentence


def test_an_unfinished_check_does_not_pass(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(look_ahead, "SECONDS_MAX", 0)
    assert "was stopped" in check(function_of("f.close")).sentence


@pytest.mark.parametrize(
    ("body", "severity"),
    [
        ("\n size = SIZES\n def on_bar(self, bar): self.plot('x', np.log(SIZES['a'] / 3))", "passed"),
        ("\n def on_bar(self, bar): return [KNOWN[each] for each in bar]", "not checked"),
        ("\n signal = KNOWN", "not checked"),
        ("\n def __init__(self, signal=KNOWN): pass", "not checked"),
        ("\n @property\n def signal(self): return KNOWN", "not checked"),
        ("\n def __init__(self): import yfinance", "not checked"),
        (f"\n def __init__(self): self.ups = {[0, 1] * 30}", "not checked"),
    ],
)
def test_a_class_passes_only_without_data(body: str, severity: str) -> None:
    known = {1_704_067_200_000 + day * 86_400_000: True for day in range(10)}
    assert check_variables(in_cell(body, KNOWN=known, SIZES={"a": 0.25}, np=np)).severity == severity


@pytest.mark.parametrize(
    ("function", "message"),
    [
        (lambda frame: None, "to return a frame or a dict.*found NoneType"),
        (lambda frame: frame.assign(close=1), 'changes the column "close"'),
        (function_of("'up'"), '"x": expected numbers'),
        (function_of("np.diff(f.close)"), r"shape \(4999,\) and no times"),
        (function_of("f.close.tz_localize(None)"), "that the frame lacks"),
    ],
)
def test_a_wrong_result_is_named(function: Any, message: str) -> None:
    with pytest.raises((TypeError, ValueError), match=message):
        columns_of(function, FRAME)
