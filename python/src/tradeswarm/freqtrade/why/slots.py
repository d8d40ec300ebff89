"""The entries that Freqtrade makes or leaves out because it knows of an exit later in the same candle."""

from collections import defaultdict
from collections.abc import Collection, Iterator
from typing import NamedTuple

import numpy as np

from .rules import ExitRules
from .run import Pair, Run, Trade, counted, entries_of


class _Signal(NamedTuple):
    pair: Pair
    side: int
    row: int
    """That of the entry."""
    ours: Trade | None


def slot_sentences(run: Run, rules: ExitRules) -> Iterator[str]:
    if run.slots >= len(run.pairs) or not run.trades:
        return
    theirs, reuses = _replayed(run, rules)
    if reuses == 0:
        return
    added, lost = set(theirs) - set(run.trades), set(run.trades) - set(theirs)
    gain = sum(each.profit for each in theirs) - sum(each.profit for each in run.trades)
    yield (
        f"max_open_trades: Freqtrade would give {counted(reuses, 'entry', 'entries')} a slot that is freed only later"
        f" in the same candle, which no live bot can. In all it would add {counted(len(added), 'trade')}"
        f"{f' and leave out {len(lost):,} of ours' if lost else ''}, for {run.more_or_less(gain)}."
        " That is an estimate from the file's stop, ROI and exit signals alone."
    )


def order_sentences(run: Run) -> Iterator[str]:
    """For a run without a pair list."""
    if run.slots >= len(run.pairs) or not run.trades:
        return
    held = {(id(each.pair), row) for each in run.trades for row in range(each.entry_row, each.exit_row + 1)}
    contests = sum(
        any(each.ours is not None for each in signals)
        and any((id(each.pair), each.row) not in held for each in signals)
        for signals in _signals_by_time(run).values()
    )
    if contests > 0:
        yield (
            f"pair_whitelist: at {counted(contests, 'close')}, more pairs had a signal than there were free slots, and"
            " the alphabet chose among them. Freqtrade goes by the order of its pair list: give that with --config or"
            " --symbol."
        )


def lock_sentences(run: Run, locked_entries: Collection[tuple[str, float]]) -> Iterator[str]:
    locked = set(locked_entries)
    if trades := [each for each in run.trades if (each.pair.symbol, each.entry_ms) in locked]:
        yield (
            f"protections: Freqtrade would leave out {len(trades):,} of our {counted(len(run.trades), 'trade')}, which"
            f" made {run.money(sum(each.profit for each in trades))}. It locks an opening because of another pair's"
            " exit later in the same candle, which no live bot can."
        )


def _replayed(run: Run, rules: ExitRules) -> tuple[list[Trade], int]:
    """The trades under Freqtrade's rule for slots, and how many have reused one. Those that we made end as ours did."""
    trades: list[Trade] = []
    held: list[Trade] = []
    reuses = 0
    value = _value_of(min(run.trades, key=lambda each: each.entry_ms))
    for time_ms, signals in sorted(_signals_by_time(run).items()):
        held = [each for each in held if each.exit_ms >= time_ms]
        for pair, side, row, ours in sorted(signals, key=lambda each: each.ours is None):
            value = value if ours is None else _value_of(ours)
            at_opening = [each for each in held if each.exit_ms > time_ms or not each.left_at_opening]
            is_busy = any(each.pair is pair and (each.side == side or each in at_opening) for each in held)
            if is_busy or sum(each.exit_ms > time_ms for each in held) >= run.slots:
                continue
            reuses += ours is None and len(at_opening) >= run.slots
            held.append(ours or rules.imagined(pair, side, row, value))
            trades.append(held[-1])
    return trades, reuses


def _signals_by_time(run: Run) -> dict[float, list[_Signal]]:
    """Without those that we passed over although we had room: a callback, a lock or the cash has refused them."""
    entries_ms = np.sort([each.entry_ms for each in run.trades])
    exits_ms = np.sort([each.exit_ms - each.left_at_opening for each in run.trades])
    signals = defaultdict(list)
    for pair in run.pairs:
        ours = {each.entry_row: each for each in run.trades if each.pair is pair}
        held = entries_ms.searchsorted(pair.open_ms, "right") - exits_ms.searchsorted(pair.open_ms)
        had_no_room = held >= run.slots
        for each in ours.values():
            had_no_room[each.entry_row : each.exit_row + 1] = True
        sides = np.roll(entries_of(pair.flags), 1) * had_no_room
        # Freqtrade enters neither on its first candle nor on its last.
        sides[: pair.first_row + 1] = sides[-1:] = 0
        for row in sorted({*np.flatnonzero(sides).tolist(), *ours}):
            side = ours[row].side if row in ours else int(sides[row])
            signals[float(pair.open_ms[row])].append(_Signal(pair, side, row, ours.get(row)))
    return signals


def _value_of(trade: Trade) -> float:
    return trade.qty * trade.entry_price
