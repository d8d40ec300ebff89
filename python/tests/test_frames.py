"""Frames in place of files."""

import shutil
from pathlib import Path
from typing import Any

import pandas as pd
import pytest
from notebook_parts import QUICK, in_cell, walk

from tradeswarm import backtest
from tradeswarm.frames import with_files

FLAT = pd.Series(100.0, pd.date_range("2024-01-01", periods=10))
RATES = pd.DataFrame({"BTC/USDT": 0.01, "ETH/USDT": 0.03}, FLAT.index[4:6])
HOLD = in_cell("""
    def on_bar(self, bar):
        if not self.holding(bar.market).qty: self.submit(bar.market, side="buy", order_type="market", qty=10)""")


def profit(data: Any, **options: Any) -> float:
    return float(backtest(HOLD, data, fee=0, **QUICK, **options).equity["equity"].iloc[-1]) - 10_000


@pytest.mark.parametrize("funding", [RATES, RATES.stack(), dict(RATES.items())], ids=["wide", "long", "dict"])
def test_each_symbol_pays_its_own_funding(funding: Any) -> None:
    assert profit({"BTC/USDT": FLAT, "ETH/USDT": 2 * FLAT}, funding=funding) == -2 * (10 + 60)


@pytest.mark.parametrize("funding", [RATES, RATES["ETH/USDT"]], ids=["of several", "series"])
def test_one_symbol_pays_funding(funding: Any) -> None:
    assert profit({"ETH/USDT": FLAT}, funding=funding) == -2 * 30


def test_options_say_how_to_read_funding() -> None:
    funding = (100 * RATES["ETH/USDT"]).to_frame("my_rate")
    options = {"funding_unit": "percent", "funding_columns": {"time": "time", "rate": "my_rate"}}
    assert profit({"ETH/USDT": FLAT}, funding=funding, **options) == -2 * 30


def test_dividends_and_exchange_rates_are_series() -> None:
    share = {"kind": "share", "currency": "EUR", "prices": "raw", "dividends": pd.Series(3.0, FLAT.index[3:4])}
    assert profit({"SAP": FLAT}, instruments={"SAP": share}, currency="USD", rates=(FLAT / 50).rename("EURUSD")) == 60


def test_instruments_are_rows_of_a_frame() -> None:
    rising = FLAT.where(FLAT.index < "2024-01-05", 101)
    described = pd.DataFrame({"multiplier": [5, None], "kind": ["future", "share"]}, ["AAA", "BBB"])
    assert profit(pd.concat({"AAA": rising, "BBB": rising}), instruments=described) == 50 + 10


def test_a_benchmark_is_a_series() -> None:
    index = walk(10, freq="D")["close"].rename("MYINDEX")
    assert "MYINDEX" in (backtest(HOLD, FLAT, benchmark=index, **QUICK).run / "report.html").read_text()


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"cash": FLAT}, "cash takes no frame"),
        ({"funding": RATES[:0]}, "funding: the frame is empty"),
        ({"extra_data": [RATES, FLAT]}, r"extra_data\[1\]: the Series needs a name"),
        ({"rates": {"EURUSD": 1.1}}, r"rates\['EURUSD'\]: expected a DataFrame or a Series, found float"),
        ({"benchmark": [FLAT, FLAT]}, "benchmark: expected one table, found 2"),
    ],
)
def test_bad_input_is_named(options: dict[str, Any], message: str) -> None:
    with pytest.raises((TypeError, ValueError), match=message):
        profit(FLAT, **options)


def test_a_frame_is_stored_anew_after_any_change(tmp_path: Path) -> None:
    def stored(frame: pd.DataFrame) -> str:
        return Path(with_files({"data": {"A": frame}}, tmp_path / "inputs")["data"][0]).read_text()

    candles = walk(3)
    texts = [stored(candles), stored(candles.tz_convert("Asia/Tokyo")), stored(candles.rename(columns=str.upper))]
    notes: list[Any] = ["a", "b", 1, True, [1, "a", None], [True, "a", None]]
    texts += [stored(candles.assign(note=each)) for each in notes]
    candles.iloc[1, 1] = 7
    texts += [stored(candles), stored(candles.shift(freq="1h"))]
    assert len(set(texts)) == len(texts)
    shutil.rmtree(tmp_path / "inputs")
    assert stored(walk(3)) == texts[0]


def test_a_long_frame_of_own_data_is_refused_before_it_is_written(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("tradeswarm.frames._OWN_ROWS_MAX", 2)
    with pytest.raises(ValueError, match="extra_data: expected at most 2 rows"):
        profit(FLAT, extra_data=FLAT.rename("mood"))
