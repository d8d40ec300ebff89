"""Answers the request that follows the backtest of a Freqtrade file."""

from collections.abc import Callable, Mapping
from statistics import median
from typing import Any

import numpy as np

from ...tables.candles import Candles, Numbers
from ...tables.table import Table
from ..analysed import Analysed
from ..bot import FreqtradeBot
from ..pairs import is_named
from ..signals import overwritten_prices
from .fills import fill_sentences, funding_sentences, gains_by_moved_stops, gains_by_rules
from .history import history_sentences
from .prices import price_sentences
from .rules import ExitRules
from .run import Flags, Pair, Run, Trade, counted
from .slots import lock_sentences, order_sentences, slot_sentences


def findings_of(
    request: Any, table: Table, candles_of: Callable[[list[str]], Candles], bot: FreqtradeBot | None
) -> list[dict[str, str]]:
    """`bot` is the strategy that has run, if the file has callbacks."""
    markets = [(candles_of([symbol]), fee) for symbol, fee in request["fees"]]
    attrs = [candles.markets[0].attrs for candles, _ in markets]
    strategy = table.strategy._configured.variant(table.parameters, attrs).strategy if bot is None else bot._own
    pairs = {
        candles.symbols[0]: _pair_of(candles, fee, request["startMs"], table, bot)
        for name in strategy.config["exchange"]["pair_whitelist"]
        for candles, fee in markets
        # Freqtrade knows no splits or dividends, so it has no result for such a market.
        if is_named(candles.markets[0].attrs, name) and len(candles) > 0 and not candles.is_adjusted
    }
    trades = [
        Trade(pair, side, pair.row_at(entry_ms), pair.row_at(exit_ms), *figures)
        for symbol, side, entry_ms, exit_ms, *figures in request["trades"]
        if (pair := pairs.get(symbol)) is not None
    ]
    # A file with callbacks keeps to its own number of slots, even if the run's limit is higher.
    slots = min(request["slots"], (bot and bot._slots) or len(pairs))
    run = Run(list(pairs.values()), trades, slots, request["currency"])
    rules = ExitRules(strategy, median(_leverages(bot)))
    gains = gains_by_rules(run, rules) if bot is None or _exits_by_settings(bot) else {}
    if bot is not None:
        gains["moved"] = list(gains_by_moved_stops(run, rules, bot.moved_stops))
    given: Mapping[str, Any] = table.parameters
    has_pair_list = "pair_whitelist" in given.get("config", {}).get("exchange", {})
    overwritten = {
        pair: _overwritten_prices(candles, pair, table, bot)
        for candles, _ in markets
        if (pair := pairs.get(candles.symbols[0])) is not None
    }
    notes = [
        *price_sentences(run, overwritten),
        *fill_sentences(run, gains),
        *slot_sentences(run, rules),
        *(() if has_pair_list else order_sentences(run)),
        *lock_sentences(run, [] if bot is None else bot.locked_entries),
        *history_sentences(run, int(strategy.startup_candle_count)),
        *funding_sentences(run),
    ]
    warnings = [
        f"{name}: it failed {counted(count, 'time')}, and then it counts as its default, as in Freqtrade."
        f" The first error: {first}."
        for name, (count, first) in ({} if bot is None else bot.failures).items()
    ]
    return [
        {"severity": severity, "sentence": sentence}
        for severity, sentences in (("warning", warnings), ("note", notes))
        for sentence in sentences
    ]


def _pair_of(candles: Candles, fee: float, start_ms: float, table: Table, bot: FreqtradeBot | None) -> Pair:
    symbol, first_row = candles.symbols[0], int(candles.row_ms.searchsorted(start_ms))

    def read_flags() -> Flags:
        if bot is None:
            return table.whole_flags(candles)
        return np.packbits(_rows_of(bot, symbol).flags, 0, "little").ravel()

    def flags_after(startup: int) -> Flags:
        cut = candles.cut(first_row - startup, len(candles))._replace(startup_rows=startup)
        return table.signals(candles, cut).flags[startup:]

    return Pair(symbol, candles.row_ms, candles.markets[0].numbers[1:5], fee, first_row, read_flags, flags_after)


def _overwritten_prices(candles: Candles, pair: Pair, table: Table, bot: FreqtradeBot | None) -> dict[str, Numbers]:
    if bot is not None:
        return overwritten_prices(_rows_of(bot, pair.symbol)._frame, pair.prices)
    if not table.strategy._has_overwritten_prices:
        return {}
    table.signals(candles, candles.whole)
    return dict(table.strategy._overwritten)


def _rows_of(bot: FreqtradeBot, symbol: str) -> Analysed:
    return next(rows for market, rows in bot._rows.items() if bot._engine_link.name_of(market) == symbol)


def _leverages(bot: FreqtradeBot | None) -> list[float]:
    trades = [] if bot is None else [*bot._trades.closed, *bot._trades.open.values()]
    return [each.leverage for each in trades] or [1]


def _exits_by_settings(bot: FreqtradeBot) -> bool:
    """Whether the stop and the ROI of every trade follow from its entry and the file's settings."""
    own = bot._own
    switches = (own.use_custom_stoploss, own.use_custom_roi, own.position_adjustment_enable)
    may_refuse = own.ignore_roi_if_entry_signal or bot._caller.has("confirm_trade_exit")
    return not any(switches) and not may_refuse and len(set(_leverages(bot))) == 1
