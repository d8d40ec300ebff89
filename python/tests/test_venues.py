import pandas as pd
import pytest
from notebook_parts import QUICK, in_cell

from tradeswarm import backtest

DAYS = pd.date_range("2024-01-01", periods=5, tz="UTC")
FLAT = pd.DataFrame({"open": 100.0, "high": 100.0, "low": 100.0, "close": 100.0, "volume": 1e6}, index=DAYS)
CARRY = """
    def on_bar(self, bar):
        spot, perp = self.markets
        self.hedge(spot, perp, slippage="0.1%", within="5s")
        if not self.holding(spot).qty:
            self.buy(spot, qty=10)"""


def test_a_hedge_at_two_venues_pays_the_fees_and_gets_the_funding_of_each() -> None:
    result = backtest(
        in_cell(CARRY),
        {"BTCUSDT@binance": FLAT, "BTCUSDT@binance-usdm": FLAT},
        funding={"BTCUSDT@binance-usdm": pd.Series(0.002, index=DAYS[3:])},
        cash={"binance": 6000, "binance-usdm": 4000},
        fee={"*": 0.001, "binance-usdm": "5bp"},
        **QUICK,
    )
    assert list(result.fills["side"]) == ["buy", "sell"]
    assert [venue["finalEquity"] for venue in result.summary["venues"]] == pytest.approx([5999, 4003.5])


def test_a_copy_is_made_with_only_its_own_two_markets() -> None:
    takes_two = """
    def __init__(self):
        self.spot, self.perp = self.markets"""
    data = {f"{coin}USDT@{venue}": FLAT for venue in ("binance", "binance-usdm") for coin in ("BTC", "ETH")}
    result = backtest(in_cell(takes_two + CARRY), data, **QUICK)
    assert sorted(result.fills["side"]) == ["buy", "buy", "sell", "sell"]
