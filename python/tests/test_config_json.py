"""Freqtrade's config.json, the slots and the order of the pairs, through the commands."""

import json
import re
from pathlib import Path
from subprocess import DEVNULL

import pandas as pd
import pytest
from freqtrade_files import run, start, write
from notebook_parts import walk

import tradeswarm

HIDDEN = "hunter2"
PAIRS = ["SOL/USDT", "ETH/USDT", "BTC/USDT"]
BACKTEST = "backtest Mine.py --data data --no-check --timeout 10m"
LIVE = "live Mine.py --exchange local --confirm=Mine"
ALWAYS = """
    def populate_entry_trend(self, dataframe, metadata):
        dataframe["enter_long"] = 1
        return dataframe

    def populate_exit_trend(self, dataframe, metadata):
        return dataframe
"""


@pytest.fixture(autouse=True)
def _folder(_in_own_folder: None) -> None:
    Path("data/futures").mkdir(parents=True)
    for seed, coin in enumerate(("BTC", "ETH", "SOL", "XRP")):
        for name in (f"{coin}_USDT-1h", f"futures/{coin}_USDT_USDT-1h-futures"):
            walk(200, seed).to_csv(f"data/{name}.csv", index_label="time")
    write(f"    stoploss = -0.9{ALWAYS}")


def configure(name: str = "my.json", **settings: object) -> None:
    exchange = {"name": "binance", "secret": HIDDEN, "pair_whitelist": [*PAIRS, "XRP/USDT"], "pair_blacklist": ["X.*"]}
    usual = {"exchange": exchange, "telegram": {"token": HIDDEN}, "dry_run_wallet": 3000, "stake_amount": "unlimited"}
    Path(name).write_text(json.dumps({**usual, "max_open_trades": 2, **settings}))


def bought() -> dict[str, int]:
    """What the latest run has paid for each coin, in hundreds."""
    fills = pd.read_csv("runs/latest/fills.csv").query("side == 'buy'").drop_duplicates("instrument")
    return {row["instrument"][:3]: round(row["price"] * row["qty"] / 100) for row in fills.to_dict("records")}


def test_a_backtest_takes_pairs_slots_and_wallet_and_keeps_no_secret() -> None:
    configure()
    printed = run(f"{BACKTEST} --config my.json")
    assert bought() == {"SOL": 15, "ETH": 15}
    assert printed.count("not applied: telegram.") == 1
    assert "max_leverage" not in printed + Path("runs/latest/report.html").read_text()
    assert not [path for path in Path("runs").rglob("*") if path.is_file() and HIDDEN.encode() in path.read_bytes()]
    run("replay runs/latest")
    run(f"{BACKTEST} --config my.json --cash 1000 --symbol XRPUSDT,BTCUSDT --limit positionsMax=1")
    assert bought() == {"XRP": 10}
    result = tradeswarm.backtest("Mine.py", "data", config=Path("my.json"), check=False)
    assert set(result.fills["instrument"]) == set(PAIRS[:2])


def test_the_slots_are_one_setting() -> None:
    write(f"    stake_amount = 'unlimited'; max_open_trades = 1; stoploss = -0.9{ALWAYS}")
    run(BACKTEST)
    assert bought() == {"BTC": 99}
    for option in ("--limit positionsMax=3", "--set max_open_trades=3"):
        run(f"{BACKTEST} {option}")
        assert bought() == {"BTC": 33, "ETH": 33, "SOL": 33}
    assert "are one setting" in run(f"{BACKTEST} --limit positionsMax=3 --set max_open_trades=2", code=2)
    with start("live Mine.py --exchange local --cash 500 --symbol BTCUSDT,ETHUSDT --print-scenario", DEVNULL) as live:
        scenario = live.communicate()[0]
    assert "limit: positionsMax, value: 1" in scenario
    Path("desk.yaml").write_text(scenario.replace("positionsMax, value: 1", "positionsMax, value: 2"))
    [confirm] = re.findall(r"--confirm=\w+", scenario)
    assert "max_open_trades: it is not applied until" in run(f"live desk.yaml {confirm}", code=2)


def test_a_desk_gives_its_slots_in_the_order_of_the_pairs() -> None:
    run("run Mine.py --symbol SOLUSDT,ETHUSDT,BTCUSDT --set max_open_trades=1 --interval 1m --duration 5m")
    assert list(bought()) == ["SOL"]


def test_a_sweep_and_a_stress_test_take_the_file() -> None:
    configure()
    # So few candles leave the stress test without a verdict.
    for command, code in (("sweep --vary max_open_trades=1,3", 0), ("stress --histories 20", 3)):
        printed = run(f"{command} Mine.py --data data --config my.json --workers 1", code)
        assert "not applied: telegram." in printed
        assert "max_leverage" not in printed


def test_futures_take_their_files_and_the_leverage_of_the_file() -> None:
    write(f"    stoploss = -0.9\n    def leverage(self, *args, **kwargs):\n        return 3{ALWAYS}")
    configure(trading_mode="futures", stake_amount=500)
    run(f"{BACKTEST} --config my.json")
    assert bought() == {"SOL": 15, "ETH": 15}
    run(f"{BACKTEST} --config my.json --leverage 2")
    assert bought() == {"SOL": 10, "ETH": 10}
    assert "leverage: 3" in run("paper Mine.py --config my.json --exchange local-usdm --print-scenario")
    assert "local is a spot market" in run("paper Mine.py --config my.json --exchange local", code=2)


def test_a_pair_that_the_file_reads_is_loaded_and_not_traded() -> None:
    write(f"    def informative_pairs(self):\n        return [('XRP/USDT', '1h')]{ALWAYS}")
    configure(max_open_trades=4)
    run(f"{BACKTEST} --config my.json")
    assert bought().keys() == {"SOL", "ETH", "BTC"}


def test_live_takes_no_dry_run_and_no_play_money() -> None:
    configure(dry_run=True)
    assert "my.json has dry_run: true" in run(f"{LIVE} --config my.json --cash 500", code=2)
    configure(dry_run=False)
    assert "--cash: missing" in run(f"{LIVE} --config my.json", code=2)
    assert "budget: 3000" in run("paper Mine.py --config my.json --exchange local --print-scenario")
    configure(dry_run=False, available_capital=700)
    scenario = run(f"{LIVE} --config my.json --print-scenario")
    assert "budget: 700" in scenario
    assert HIDDEN not in scenario


def test_a_config_that_is_not_given_is_a_warning() -> None:
    configure("config.json")
    assert "warning config.json: it is not read" in run(BACKTEST)
    assert "config.json: it is not read" in run(f"{LIVE} --cash 500", code=2)


def test_what_cannot_run_is_refused() -> None:
    configure(pairlists=[{"method": "VolumePairList"}])
    assert "dynamic pair list (VolumePairList)" in run(f"{BACKTEST} --config my.json", code=2)
    Path("own.js").write_text("export default () => ({ onBar() {} });")
    assert "written for Freqtrade, found own.js" in run("backtest own.js --config my.json", code=2)
