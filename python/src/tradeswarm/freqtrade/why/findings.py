"""Answers the request that follows the backtest of a Freqtrade file."""

from collections.abc import Callable
from typing import Any

from ...tables.candles import Candles
from ...tables.table import Table
from .fills import fill_sentences, funding_sentences, gains_by_moved_stops, gains_by_rules
from .history import history_sentences
from .rules import ExitRules
from .run import Flags, Pair, Run, Trade, counted
from .slots import slot_sentences


def findings_of(
    request: Any, table: Table, candles_of: Callable[[list[str]], Candles], bot: Any = None
) -> list[dict[str, str]]:
    """`bot` is the strategy that has run, if the file has callbacks."""
    strategy = table.strategy._configured.strategy
    run = _run_of(request, table, candles_of)
    rules = ExitRules(strategy, request["leverage"])
    # Callbacks can give each trade a stop and an entry price of its own.
    are_rules_whole = bot is None or not (
        strategy.use_custom_stoploss or strategy.position_adjustment_enable or request["leverage"] > 1
    )
    gains = gains_by_rules(run, rules) if are_rules_whole else {}
    if bot is not None:
        gains["moved"] = gains_by_moved_stops(run, bot.moved_stops)
    notes = [
        *fill_sentences(run, gains),
        *slot_sentences(run, rules),
        *history_sentences(run, int(strategy.startup_candle_count)),
        *funding_sentences(run),
    ]
    warnings = [
        f"{name}: it raised an error {counted(count, 'time')}, and then counts as its default, as in Freqtrade."
        f" The first was {first.rstrip('.')}."
        for name, (count, first) in ({} if bot is None else bot.failures).items()
    ]
    return [
        {"severity": severity, "sentence": sentence}
        for severity, sentences in (("warning", warnings), ("note", notes))
        for sentence in sentences
    ]


def _run_of(request: Any, table: Table, candles_of: Callable[[list[str]], Candles]) -> Run:
    every = ((candles_of([symbol]), fee) for symbol, fee in request["fees"])
    # Freqtrade knows no splits or dividends, so it has no result for such a market.
    pairs = {
        candles.symbols[0]: _pair_of(table, candles, fee, request["startMs"])
        for candles, fee in every
        if len(candles) > 0 and not candles.is_adjusted
    }
    trades = [
        Trade(pair, side, pair.row_at(entry_ms), pair.row_at(exit_ms), *figures)
        for symbol, side, entry_ms, exit_ms, *figures in request["trades"]
        if (pair := pairs.get(symbol)) is not None
    ]
    return Run(list(pairs.values()), trades, request["slots"], request["currency"])


def _pair_of(table: Table, candles: Candles, fee: float, start_ms: float) -> Pair:
    def flags_from(row: int) -> Flags:
        return table.whole_flags(candles) if row == 0 else table.signals(candles, candles.cut(row, len(candles))).flags

    first_row = int(candles.row_ms.searchsorted(start_ms))
    return Pair(candles.symbols[0], candles.row_ms, candles.markets[0].numbers[1:5], fee, first_row, flags_from)
