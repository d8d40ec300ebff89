"""Files in Freqtrade's style that need pandas alone, and the command line to run them with."""

import os
import subprocess
import sys
import textwrap
from pathlib import Path

WITH_THIS_PYTHON = {**os.environ, "TRADESWARM_PYTHON": sys.executable}
"""For a command that Node starts, which would take the first Python of the path."""
MARKET_ORDERS = (
    'order_types = {"entry": "market", "exit": "market", "stoploss": "market", "stoploss_on_exchange": True}'
)
_FILE = """\
from freqtrade.strategy import *
{imports}

class Base(IStrategy):
    timeframe = "1h"
    stoploss = -0.05
    stake_amount = 100
    {orders}
    buy_length = IntParameter(3, 6, default=4)

    def populate_indicators(self, dataframe, metadata):
        dataframe["mean"] = dataframe["close"].rolling(self.buy_length.value).mean()
        return dataframe

    def populate_entry_trend(self, dataframe, metadata):
        dataframe.loc[dataframe["close"] > dataframe["mean"], ["enter_long", "enter_tag"]] = (1, metadata["pair"])
        return dataframe

    def populate_exit_trend(self, dataframe, metadata):
        dataframe.loc[dataframe["close"] < dataframe["mean"], ["exit_long", "exit_tag"]] = (1, "below")
        return dataframe

class Mine(Base):
{body}
"""


def write(body: str = "pass", imports: str = "", name: str = "Mine.py") -> Path:
    """Without a body, nothing in it differs from Freqtrade."""
    path = Path(name).absolute()
    indented = textwrap.indent(textwrap.dedent(body), "    ")
    path.write_text(_FILE.format(imports=imports, orders=MARKET_ORDERS, body=indented))
    return path


def start(line: str, stderr: int = subprocess.STDOUT) -> subprocess.Popen[str]:
    """By default, both of its streams arrive as `stdout`."""
    command = [sys.executable, "-m", "tradeswarm", *line.split()]
    return subprocess.Popen(command, stdout=subprocess.PIPE, stderr=stderr, text=True)


def run(line: str, code: int = 0) -> str:
    """What the command prints, with single spaces between all words."""
    with start(line) as process:
        printed = " ".join(process.communicate()[0].split())
    assert process.returncode == code, printed
    return printed
