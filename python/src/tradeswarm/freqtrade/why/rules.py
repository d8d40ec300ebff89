"""Where Freqtrade's backtest ends a trade by a file's settings. Its callbacks are not asked."""

from typing import Literal, NamedTuple

import numpy as np

from ..exits import loss_of, offset_of, positive_trail_of, roi_steps
from ..interface import IStrategy
from .run import Pair, Trade, exit_signals_of

_FIRST_SPAN = 64
"""Most trades are short, so an exit is first sought in so many candles."""


class Exit(NamedTuple):
    row: int
    price: float
    cause: Literal["signal", "stop", "roi", "moved stop"]
    """A moved stop got its price from the candle in which it is filled."""


class ExitRules:
    def __init__(self, strategy: IStrategy, leverage: float) -> None:
        """The file's ratios are on the margin, and those here on the price."""
        self._strategy = strategy
        self._loss = loss_of(strategy) / leverage
        self._offset = offset_of(strategy) / leverage
        trail = positive_trail_of(strategy)
        self._trail = self._loss if trail is None else trail / leverage
        self._has_own_trail = trail is not None
        self._profit_min = strategy.exit_profit_offset / leverage if strategy.exit_profit_only else -np.inf
        steps = roi_steps(strategy)
        self._roi_ages_ms = np.array([60_000 * minutes for minutes, _ in steps])
        self._roi_gains = np.array([np.inf, *(gain / leverage for _, gain in steps)])
        """The first holds before any step."""

    def imagined(self, pair: Pair, side: int, row: int, value: float) -> Trade:
        """The trade that begins at this row's opening."""
        price, rows = float(pair.prices[0, row]), len(pair.open_ms)
        span = _FIRST_SPAN
        while (end := self.exit_of(pair, side, (row, row + span), price, has_signals=True)) is None:
            if row + span >= rows:
                break
            span *= 8
        last_row, last_price = (rows - 1, float(pair.prices[3, -1])) if end is None else end[:2]
        reason = end and {"signal": "signal", "roi": "takeProfit"}.get(end.cause, "stop")
        qty = value / price
        profit = qty * (side * (last_price - price) - pair.fee * (last_price + price))
        return Trade(pair, side, row, last_row, qty, price, last_price, profit, exit_reason=reason)

    def exit_of(self, pair: Pair, side: int, rows: tuple[int, int], entry: float, *, has_signals: bool) -> Exit | None:
        """The exit before the second of the rows, for an entry at the first."""
        first, end = rows
        # With negative prices, a short position is a long one.
        opens, best, worst = side * pair.prices[[0, 1, 2] if side > 0 else [0, 2, 1], first:end]
        if len(opens) == 0:
            return None
        even = side * entry * (1 + side * pair.fee) / (1 - side * pair.fee)
        ages_ms = pair.open_ms[first:end] - pair.open_ms[first]
        targets = even + abs(even) * self._roi_gains[self._roi_ages_ms.searchsorted(ages_ms, "right")]
        first_stop = side * entry - entry * self._loss
        stops = np.full(len(opens) + 1, first_stop)
        """Before each candle, and after the last."""
        if self._strategy.trailing_stop:
            early = np.inf if self._strategy.trailing_only_offset_is_reached else self._loss
            distances = np.where(best > even + abs(even) * self._offset, self._trail, early)
            stops[1:] = best - abs(best) * distances
            stops = np.maximum.accumulate(stops)
        is_signalled = np.zeros(len(opens), bool)
        if has_signals:
            is_signalled = exit_signals_of(pair.flags[first - 1 : first - 1 + len(opens)], side)
            is_signalled &= opens > even + abs(even) * self._profit_min
        is_over = is_signalled | (worst <= stops[1:]) | (best > targets)
        at = int(is_over.argmax())
        if not is_over[at]:
            return None

        row, stop, is_stopped = first + at, stops[at], worst[at] <= stops[at]
        if is_signalled[at]:
            return Exit(row, side * opens[at], "signal")
        # The first stop comes before the ROI, and one that has trailed after it.
        if best[at] > targets[at] and not (is_stopped and stop == first_stop):
            is_new_step = at > 0 and targets[at] != targets[at - 1]
            return Exit(row, side * max(targets[at], opens[at] if is_new_step else worst[at]), "roi")
        if is_stopped:
            return Exit(row, side * (opens[at] if stop > best[at] else stop), "stop")
        if at > 0:
            return Exit(row, side * stops[at + 1], "moved stop")
        return Exit(row, self.fill_in_entry_candle(pair, side, row, side * stops[1]), "moved stop")

    def fill_in_entry_candle(self, pair: Pair, side: int, row: int, stop: float) -> float:
        """There it assumes that the price has turned as soon as the stop began to follow."""
        opening, high, low, _ = pair.prices[:, row].tolist()
        best, worst = (high, low) if side > 0 else (low, high)
        strategy = self._strategy
        if self._has_own_trail and strategy.trailing_only_offset_is_reached and not strategy.use_custom_stoploss:
            price = opening * (1 + side * (self._offset - self._trail))
        else:
            price = opening * stop / best
        return float(side * max(side * worst, side * price))
