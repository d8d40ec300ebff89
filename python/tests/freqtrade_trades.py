"""Runs one strategy file in the real Freqtrade and here, from the same folder, and sets their trades side by side."""

import json
import os
import subprocess
from collections.abc import Mapping
from pathlib import Path
from zipfile import ZipFile

import pandas as pd
from freqtrade_files import WITH_THIS_PYTHON

ROOT = Path(__file__).parents[2]
FILES = ROOT / "test/freqtrade"
REAL_PYTHON = os.environ.get("TRADESWARM_TEST_FREQTRADE", "")
_LONGER = {"open": "first", "high": "max", "low": "min", "close": "last", "volume": "sum"}
_REASONS = {
    **dict.fromkeys(("trailingStop", "stop_loss", "trailing_stop_loss"), "stop"),
    **dict.fromkeys(("takeProfit", "time"), "roi"),
    "exit_signal": "signal",
}


def lay_out(folder: Path, coins: Mapping[str, pd.DataFrame], timeframe: str, is_futures: bool) -> None:
    """Writes config.json and the candles. Freqtrade's folder also gets the longer candles, which we make ourselves."""
    tail = "_USDT-{}-futures.json" if is_futures else "-{}.json"
    theirs = folder / "user_data/data/binance" / ("futures" if is_futures else "")
    for coin, candles in coins.items():
        _write(folder / "data" / f"{coin}_USDT{tail.format(timeframe)}", candles)
        _write(theirs / f"{coin}_USDT{tail.format(timeframe)}", candles)
        for longer in ("4h", "1D"):
            _write(theirs / f"{coin}_USDT{tail.format(longer.lower())}", candles.resample(longer).agg(_LONGER))
        if is_futures:
            hours = candles.resample("1h").agg(_LONGER)
            _write(theirs / f"{coin}_USDT_USDT-1h-mark.json", hours)
            _write(theirs / f"{coin}_USDT_USDT-1h-funding_rate.json", hours.iloc[::8] * 0)
    pairs = [f"{coin}/USDT:USDT" if is_futures else f"{coin}/USDT" for coin in coins]
    config = {
        "timeframe": timeframe,
        "stake_currency": "USDT",
        "stake_amount": 1_000,
        "dry_run": True,
        "dry_run_wallet": 20_000,
        "fee": 0.001,
        "enable_protections": True,
        "dataformat_ohlcv": "json",
        "exchange": {"name": "binance", "pair_whitelist": pairs},
        "pairlists": [{"method": "StaticPairList"}],
        **{f"{side}_pricing": {"price_side": "other", "use_order_book": True} for side in ("entry", "exit")},
        **({"trading_mode": "futures", "margin_mode": "isolated"} if is_futures else {}),
    }
    (folder / "config.json").write_text(json.dumps(config))


def _write(file: Path, candles: pd.DataFrame) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    rows = candles[list(_LONGER)].set_axis(pd.DatetimeIndex(candles.index).as_unit("ms").astype("int64"))
    file.write_text(json.dumps(list(rows.itertuples())))


def their_trades(folder: Path, name: str) -> pd.DataFrame:
    results = folder / f"theirs-{name}"
    results.mkdir(exist_ok=True)
    command = [REAL_PYTHON, "-B", str(FILES / "real_backtest.py"), "backtesting", "--config", "config.json"]
    command += ["--strategy", name, "--strategy-path", str(FILES), "--cache", "none"]
    _run([*command, "--backtest-directory", str(results)], folder)
    with ZipFile(file := max(results.glob("*.zip"))) as archive:
        return pd.DataFrame(json.loads(archive.read(f"{file.stem}.json"))["strategy"][name]["trades"])


def our_trades(folder: Path, name: str) -> pd.DataFrame:
    command = ["node", str(ROOT / "bin/tradeswarm.js"), "backtest", str(FILES / f"{name}.py"), "--data", "data"]
    command += ["--config", "config.json", "--runs", f"ours-{name}", "--no-check", "--timeout", "10m"]
    _run([*command, "--slippage", "0", "--volume-share", "0", "--lot", "0.00000001"], folder)
    return pd.read_csv(max((folder / f"ours-{name}").glob(f"{name}/*/trades.csv")))


def side_by_side(theirs: pd.DataFrame, ours: pd.DataFrame, timeframe: str) -> pd.DataFrame:
    """A row for each entry of either. Freqtrade closes what is open at the end, so those trades are left out."""
    theirs = theirs[theirs["exit_reason"] != "force_exit"]
    theirs = theirs.assign(coin=theirs["pair"].str.split("/").str[0], at=pd.to_datetime(theirs["open_date"]))
    ours = ours.dropna(subset="exitTime")
    ours = ours.assign(coin=ours["instrument"].str.split("/").str[0], at=pd.to_datetime(ours["entryTime"]))
    ours["is_short"] = ours["side"] == "short"
    both = theirs.merge(ours, "outer", ["at", "coin", "is_short"], indicator="made_by")
    candle = pd.to_datetime(both["exitTime"]).dt.floor(timeframe.replace("m", "min"))
    is_same_reason = both["exitReason"].replace(_REASONS) == both["exit_reason"].replace(_REASONS)
    both["is_same_entry"] = (both["made_by"] == "both") & (both["tag"].astype("str").fillna("") == both["enter_tag"])
    both["is_same_exit"] = both["is_same_entry"] & (candle == pd.to_datetime(both["close_date"])) & is_same_reason
    return both


def _run(command: list[str], folder: Path) -> str:
    ended = subprocess.run(command, cwd=folder, env=WITH_THIS_PYTHON, text=True, capture_output=True, check=False)
    assert ended.returncode == 0, ended.stderr
    return ended.stdout
