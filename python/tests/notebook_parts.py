import json
import linecache
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd
import psutil

# A busy machine must not make a handler late.
QUICK: dict[str, Any] = {"check": False, "timeout": "10m"}


def in_cell(body: str, base: str = "Strategy", **variables: object) -> Any:
    """Define a class as a notebook does: in `__main__`, with its source in no file."""
    source = f"from tradeswarm import {base}\nclass Mine({base}):{body}\n"
    linecache.cache["/cells/1.py"] = (0, None, source.splitlines(keepends=True), "/cells/1.py")
    names = {"__name__": "__main__", **variables}
    exec(compile(source, "/cells/1.py", "exec"), names)
    return names["Mine"]


def engine_pids() -> tuple[int, ...]:
    """The engines that this Python keeps."""
    return tuple(
        each.pid for each in psutil.Process().children() if "--for-notebook" in each.as_dict(["cmdline"], [])["cmdline"]
    )


def has_ended(process: psutil.Process) -> bool:
    try:
        return bool(process.status() == psutil.STATUS_ZOMBIE)
    except psutil.NoSuchProcess:
        return True


def wait_until(condition: Callable[[], bool]) -> None:
    while not condition():
        time.sleep(0.02)


def hashes_of(run: Path) -> list[object]:
    """Those of a stored backtest's result and orders."""
    stored = json.loads((run / "backtest.json").read_text())
    return [stored["result"], stored["orders"]]


def walk(rows: int, seed: int = 1, freq: str = "h") -> pd.DataFrame:
    """Candles of a random walk."""
    random = np.random.default_rng(seed)
    prices = np.round(1000 * np.exp(random.normal(0, 0.01, rows + 1).cumsum()), 2)
    times = pd.date_range("2024-01-01", periods=rows, freq=freq, tz="UTC")
    ends = pd.DataFrame({"open": prices[:-1], "close": prices[1:]}, times)
    return ends.assign(high=ends.max(axis=1) + 1, low=ends.min(axis=1) - 1, volume=1e6)
