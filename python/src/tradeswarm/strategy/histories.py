"""The closed bars that a strategy has asked for, so that the engine need not send them again."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from .pipe import fields
from .turns import Turn
from .values import Bar


@dataclass
class _Followed:
    """A market's history at the strategy's interval, with the bars of the turns since it was fetched."""

    bars: list[Bar]
    revision: float
    depth: int
    """A count beyond this may be one that the engine refuses, or warns of."""


class Histories:
    def __init__(self, call: Callable[..., Any], bar_of: Callable[[list[Any]], Bar], turn: Turn) -> None:
        self._call = call
        self._bar_of = bar_of
        self._turn = turn
        self._fetched: dict[tuple[str, str | None], list[Bar]] = {}
        self.followed: dict[int, _Followed] = {}
        """By the places of their markets."""

    def on_turn(self, bars: list[Bar]) -> None:
        """Add its bars. A history that has changed in any other way is fetched again."""
        turn = self._turn
        for place, known in list(self.followed.items()):
            index = turn.index_of(place)
            if index is None:
                continue
            bar = bars[index]
            known.revision += 1
            if known.revision != turn.revision_of(index) or bar.adjustment is not None:
                del self.followed[place]
                continue
            known.bars.append(bar)
            if len(known.bars) > 2 * known.depth:
                del known.bars[: -known.depth]

    def last(self, symbol: str, place: int | None, count: int | None, interval: str | None) -> list[Bar]:
        """`place` is None for a market that is only watched."""
        index = None if place is None or interval is not None else self._turn.index_of(place)
        if place is None or index is None:
            return self._fetch(symbol, count, interval)
        known = self.followed.get(place)
        if known is not None and type(count) is int and 0 < count <= known.depth:
            return known.bars[-count:]
        bars = self._fetch(symbol, count, interval)
        if kept := self._fetched[symbol, None]:
            self.followed[place] = _Followed(kept.copy(), self._turn.revision_of(index), len(kept))
        return bars

    def _fetch(self, symbol: str, count: int | None, interval: str | None) -> list[Bar]:
        """The engine sends only the bars that it has not sent yet, in pages."""
        bars = self._fetched.setdefault((symbol, interval), [])
        while True:
            page = self._call("history", symbol, fields(count=count, interval=interval))
            del bars[: len(bars) - page["keep"]]
            bars.extend(map(self._bar_of, page["rows"]))
            if page["isWhole"]:
                return bars[len(bars) - page["count"] :]
