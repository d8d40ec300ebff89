"""The coming bars that a backtest sends ahead. The engine's side is src/agents/strategy/remote/stretches.ts."""

from collections import deque
from typing import Any


class Stretches:
    """Keeps the coming bars of one strategy, which must never reach it before their turn."""

    def __init__(self) -> None:
        self._coming: deque[Any] = deque()
        self._accounts: deque[Any] = deque()
        self._left = 0

    @property
    def is_running(self) -> bool:
        return self._left > 0

    def begin(self, stretch: Any) -> None:
        """Hear of a bar's event, with the stretch that follows it or None."""
        if self._coming:
            # An earlier stretch has brought this bar, and ended before it.
            self._coming.popleft()
        if stretch is not None:
            self._coming.extend(stretch["bars"])
            self._accounts = deque(stretch["accounts"])
            self._left = stretch["count"]

    def end(self) -> None:
        self._left = 0

    def next_bar(self) -> tuple[Any, Any, Any] | None:
        """The bar's row, what it adds to the series, and its account, which is None while flat."""
        if self._left == 0:
            return None
        self._left -= 1
        row, series = self._coming.popleft()
        return row, series, self._accounts.popleft() if self._accounts else None
