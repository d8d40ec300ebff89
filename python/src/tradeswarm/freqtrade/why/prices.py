"""A file may overwrite the prices in its frame, as with Heikin-Ashi candles. Freqtrade's backtest fills at those."""

from collections.abc import Iterator, Mapping

import numpy as np

from ...tables.candles import Numbers
from ..signals import PRICE_COLUMNS
from .run import Pair, Run, counted


def price_sentences(run: Run, overwritten: Mapping[Pair, Mapping[str, Numbers]]) -> Iterator[str]:
    """Takes the columns of prices that differ from each pair's candles."""
    names = [name for name in PRICE_COLUMNS if any(name in columns for columns in overwritten.values())]
    if not names:
        return
    gains = []
    for trade in run.trades:
        if (opens := overwritten[trade.pair].get("open")) is not None:
            rows = [trade.entry_row, trade.exit_row]
            at_entry, at_exit = np.nan_to_num(opens[rows] - trade.pair.prices[0, rows])
            gains.append(trade.side * trade.qty * (at_exit * trade.left_at_opening - at_entry))
    sentence = (
        f"{', '.join(names)}: the file overwrites these prices, and Freqtrade's backtest fills at its values, which no"
        " exchange has offered. Here orders fill at the real prices."
    )
    if moved := [each for each in gains if each != 0]:
        sentence += (
            f" At its openings, {len(moved):,} of our {counted(len(run.trades), 'trade')} would make"
            f" {run.more_or_less(sum(moved))}."
        )
    yield sentence
