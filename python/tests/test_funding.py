import re
from pathlib import Path

import numpy as np
import pandas as pd
import pytest
from notebook_parts import QUICK, walk

from tradeswarm import backtest

PAGE = Path(__file__).parents[2] / "docs/reference/hedges.md"
WEEKS = 12
HOURS = pd.date_range("2024-01-01", periods=WEEKS * 168, freq="h", tz="UTC")
TIMES = {
    "AUSDT": HOURS[::8],
    "BUSDT": HOURS[::8],
    "CUSDT": HOURS[::4],
    "DUSDT": HOURS[np.r_[0:600:8, 600:1000, 1000 : len(HOURS) : 4]],
}


def made_up_rates(times: pd.DatetimeIndex, seed: int) -> pd.Series:
    """All contracts pay alike by the day on average, so one that pays more often has smaller rates."""
    random = np.random.default_rng(seed)
    weekly = random.normal(1e-5, 1e-5, WEEKS)[(times - HOURS[0]).days // 7]
    hours = times.to_series().diff().bfill() / pd.Timedelta("1h")
    return (hours * (weekly + random.normal(0, 2e-6, len(times)))).round(8)


def best_two(table: pd.DataFrame) -> dict[pd.Timestamp, set[str]]:
    return {monday: set(row.nlargest(2).index) for monday, row in table.iterrows() if monday in HOURS}  # type: ignore[misc]


def test_the_manuals_weekly_ranking_picks_and_earns_what_pandas_does(tmp_path: Path) -> None:
    strategy = tmp_path / "ranking.py"
    strategy.write_text(re.findall(r"## Ranking by funding paid.*?```python\n(.*?)```", PAGE.read_text(), re.S)[0])
    candles = {symbol: walk(len(HOURS), seed) for seed, symbol in enumerate(TIMES)}
    rates = {symbol: made_up_rates(times, seed) for seed, (symbol, times) in enumerate(TIMES.items())}
    result = backtest(strategy, candles, funding=rates, cash=1e6, fee=0, **QUICK)

    table = pd.DataFrame(rates)
    weeks = table.resample("W-MON", closed="left", label="right")
    picks = best_two(weeks.sum())
    fills = result.fills.assign(change=np.where(result.fills["side"] == "buy", 1, -1) * result.fills["qty"])
    changes = fills.pivot_table("change", "time", "instrument", aggfunc="sum")
    held = changes.reindex(index=HOURS, columns=list(TIMES)).fillna(0).cumsum().round(9)
    assert {monday: {symbol for symbol in TIMES if held[symbol][monday] < 0} for monday in picks} == picks
    assert len(picks) == WEEKS - 1
    assert best_two(weeks.last()) != picks

    # A payment is made on the position from before the orders of its hour.
    prices = pd.DataFrame({symbol: frame["open"] for symbol, frame in candles.items()})
    received = -(held.shift() * prices * table).sum().sum()
    closes = pd.Series({symbol: frame["close"].iloc[-1] for symbol, frame in candles.items()})
    traded = (held.iloc[-1] * closes).sum() - (fills["change"] * fills["price"]).sum()
    assert received > 5000
    assert result.equity["equity"].iloc[-1] - 1e6 - traded == pytest.approx(received, abs=0.01)
