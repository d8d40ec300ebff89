"""The coming bars that a backtest sends ahead. The engine's side is src/agents/strategy/remote/stretches.ts."""

import math
import struct
from binascii import a2b_base64
from collections import deque
from collections.abc import Iterator
from typing import Any

Row = tuple[float, ...]

BAR_WIDTH = 8
"""A row begins with two times, four prices, the volume and the funding rate. The series follow."""
_ACCOUNT_WIDTH = 6


class Stretches:
    """Keeps the coming bars of one strategy, which must never reach it before their turn."""

    def __init__(self) -> None:
        self._coming: deque[Row] = deque()
        self._accounts: Iterator[Row] = iter(())
        self._left = 0

    @property
    def is_running(self) -> bool:
        return self._left > 0

    def begin(self, stretch: Any, row_width: int) -> None:
        """Hear of a bar's event, with the stretch that follows it or None."""
        if self._coming:
            # An earlier stretch has brought this bar, and ended before it.
            self._coming.popleft()
        if stretch is not None:
            self._coming.extend(_unpacked(stretch["bars"], row_width))
            self._accounts = _unpacked(stretch["accounts"], _ACCOUNT_WIDTH)
            self._left = stretch["count"]

    def end(self) -> None:
        self._left = 0

    def play(self) -> Iterator[tuple[Row, Row | None]]:
        """Each bar with its series, and its account, which is None while flat."""
        while self._left > 0:
            self._left -= 1
            yield self._coming.popleft(), next(self._accounts, None)


def as_in_json(value: float) -> Any:
    """A single bar's event is JSON, where a whole number is an int and NaN is None."""
    if value.is_integer():
        return int(value)
    return None if math.isnan(value) else value


def _unpacked(text: str, width: int) -> Iterator[Row]:
    return struct.iter_unpack(f"{width}d", a2b_base64(text))
