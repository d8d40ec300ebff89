"""The signals that depend on candles which Freqtrade does not load before the start of its period."""

from collections.abc import Iterator

import numpy as np

from .run import Pair, Run, Trade, counted, entries_of, exit_signals_of


def history_sentences(run: Run, startup: int) -> Iterator[str]:
    pairs = [pair for pair in run.pairs if startup < pair.first_row < len(pair.open_ms)]
    if not pairs:
        return
    seen = (
        f"startup_candle_count: the indicators saw {counted(max(pair.first_row for pair in pairs), 'candle')} before"
        f" --from, and Freqtrade's would see {startup:,}."
    )
    try:
        parts = list(_differences(run, pairs, startup))
    except Exception as error:
        yield f"{seen} With so few, the file fails: {type(error).__name__}: {error!s:.200}."
        return
    if parts:
        yield f"{seen} {' '.join(parts)}"


def _differences(run: Run, pairs: list[Pair], startup: int) -> Iterator[str]:
    unsignalled: list[Trade] = []
    ended_otherwise: list[Trade] = []
    further = 0
    for pair in pairs:
        first, ours = pair.first_row, pair.flags
        theirs = np.concatenate([ours[:first], pair.flags_after(startup)])
        our_entries, their_entries = entries_of(ours), entries_of(theirs)
        further += int(np.count_nonzero(((their_entries != 0) & (their_entries != our_entries))[:-1]))
        for trade in (each for each in run.trades if each.pair is pair):
            signal_row, held = trade.entry_row - 1, slice(trade.entry_row, trade.exit_row)
            if their_entries[signal_row] != our_entries[signal_row]:
                unsignalled.append(trade)
            elif (exit_signals_of(ours[held], trade.side) != exit_signals_of(theirs[held], trade.side)).any():
                ended_otherwise.append(trade)
    for trades, lack in ((unsignalled, "no entry signal"), (ended_otherwise, "other exit signals")):
        if trades:
            share = f"{len(trades):,} of our {counted(len(run.trades), 'trade')}"
            yield f"It would have {lack} for {share}, which made {run.money(sum(each.profit for each in trades))}."
    if further:
        yield f"It would have {counted(further, 'entry signal')} that we lack."
