from pathlib import Path

import pytest
from notebook_parts import QUICK, in_cell, walk

from tradeswarm import backtest, sweep

CANDLES = walk(40, freq="D")
HOLDER = """
    def __init__(self, qty=1): self.qty = qty
    def on_bar(self, bar):
        if not self.holding(self.market).qty:
            self.submit(self.market, side="buy", order_type="market", qty=self.qty)"""
SELLER = """export default ({ market }) => ({
  onBar: (agent) => void (agent.holding(market).qty || agent.sell(market, { qty: 1 })),
});"""


def test_a_list_of_classes_and_files_is_a_swarm() -> None:
    Path("seller.ts").write_text(SELLER)
    members = [in_cell(HOLDER), "seller.ts"]
    result = backtest(members, CANDLES, weights={"Mine": 3}, parameters={"Mine.qty": 2}, timeout="10m")
    alone = backtest(in_cell(HOLDER), CANDLES, parameters={"qty": 2}, cash=7_500, **QUICK)
    assert result.members["weight"].to_dict() == {"Mine": 0.75, "seller": 0.25}
    assert result.members.loc["Mine", "return"] == pytest.approx(alone.performance["total_return"])
    assert result.members["without_return"].notna().all()
    assert result.member_growth["Mine"].iloc[-1] == pytest.approx(1 + alone.performance["total_return"])
    assert "seller" in repr(result)
    assert "seller" in result._repr_html_()
    assert alone.members.empty
    assert alone.member_growth.empty


def test_a_sweep_varies_one_member() -> None:
    Path("seller.ts").write_text(SELLER)
    result = sweep([in_cell(HOLDER), "seller.ts"], CANDLES, vary={"Mine.qty": [1, 2]}, workers=1, timeout="10m")
    assert list(result.parameters) == ["Mine.qty"]
    assert list(result.best.members.index) == ["Mine", "seller"]


def test_an_empty_list_is_refused() -> None:
    with pytest.raises(ValueError, match="found an empty list"):
        backtest([], CANDLES)
