"""Our trades that Freqtrade would end at another price."""

from collections import defaultdict
from collections.abc import Iterable, Iterator

from .rules import Exit, ExitRules
from .run import Run, Trade, counted

MovedStop = tuple[str, float, float, float]
"""The symbol, the time of the entry, the candle's opening time, and the price."""

_STOPS = ("stop", "trailingStop")
_TEXTS = {
    "moved": (
        "trailing_stop: Freqtrade would end {trades} with a stop that it moves by a candle's best price and fills in"
        " that same candle, for {money}. A candle does not show which came first, so here a stop moves at the close."
    ),
    "both": (
        "stoploss: {trades} ended in a candle that reached both the stop and the ROI. Freqtrade would take the other"
        " one, for {money}."
    ),
    "gap": (
        "stoploss: {trades} ended in a candle that opened beyond the stop. Freqtrade would fill at the stop's price and"
        " not at that opening, for {money}."
    ),
}


def gains_by_rules(run: Run, rules: ExitRules) -> dict[str, list[float]]:
    """For each kind of difference, how much more each of its trades would make."""
    gains = defaultdict(list)
    for trade in run.trades:
        rows = (trade.entry_row, trade.exit_row + (not trade.left_at_opening))
        theirs = rules.exit_of(trade.pair, trade.side, rows, trade.entry_price, has_signals=False)
        if theirs is not None and (kind := _kind_of(trade, theirs)) is not None:
            gains[kind].append(trade.gain_by_exit_at(theirs.price))
    return gains


def gains_by_moved_stops(run: Run, rules: ExitRules, moved_stops: Iterable[MovedStop]) -> Iterator[float]:
    """The same for the stops that a file with callbacks has noted as it ran."""
    trades = {(each.pair.symbol, each.entry_ms): each for each in run.trades}
    for symbol, entry_ms, open_ms, stop in moved_stops:
        if (trade := trades.get((symbol, entry_ms))) is None:
            continue
        is_first = open_ms == entry_ms
        price = rules.fill_in_entry_candle(trade.pair, trade.side, trade.entry_row, stop) if is_first else stop
        yield trade.gain_by_exit_at(price)


def fill_sentences(run: Run, gains: dict[str, list[float]]) -> Iterator[str]:
    for kind, text in _TEXTS.items():
        if own := gains.get(kind):
            trades = f"{len(own):,} of our {counted(len(run.trades), 'trade')}"
            yield text.format(trades=trades, money=run.more_or_less(sum(own)))


def funding_sentences(run: Run) -> Iterator[str]:
    trades = [each for each in run.trades if each.exit_reason == "takeProfit" and each.funding != 0]
    if trades:
        apart = max(abs(each.funding) / (each.qty * each.exit_price) for each in trades)
        yield (
            f"minimal_roi: Freqtrade's ROI counts the funding, which moves the target of"
            f" {counted(len(trades), 'trade')} by up to {100 * apart:.2g}%. At those targets it would make"
            f" {run.more_or_less(sum(each.funding for each in trades))}."
        )


def _kind_of(trade: Trade, theirs: Exit) -> str | None:
    if theirs.cause == "moved stop":
        return "moved"
    if theirs.row != trade.exit_row:
        return None
    if trade.exit_reason == "takeProfit":
        return "both" if theirs.cause == "stop" else None
    if trade.exit_reason not in _STOPS:
        return None
    if theirs.cause == "roi":
        return "both"
    return "gap" if trade.side * (theirs.price - trade.pair.prices[0, theirs.row]) > 0 else None
