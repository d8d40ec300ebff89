"""Order books, and the ladders that a strategy quotes in them."""

import math
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any, NamedTuple

from .state import check_json


@dataclass(frozen=True)
class Books:
    """Makes a strategy one on order books. `every`, such as "100ms", says how often `on_book` is called."""

    every: str | None = None
    levels: int | None = None
    stops_at_desk: bool | None = None
    moves_quotes: bool | None = None

    def __post_init__(self) -> None:
        if self.every is None:
            raise TypeError(
                'Books needs an interval, as in Books(every="100ms"): '
                "a book can change hundreds of times a second, and each call is a round trip to Python's process"
            )


class Level(NamedTuple):
    price: float
    qty: float


class Book(NamedTuple):
    """What others offer, best first. While the data is lost, the prices are NaN and the lists are empty."""

    bid: float
    ask: float
    mid: float
    bids: list[Level]
    asks: list[Level]


Levels = Iterable[tuple[float, float] | Mapping[str, float]]


def book_of(row: list[Any]) -> Book:
    mid, *sides = row
    if mid is None:
        return Book(math.nan, math.nan, math.nan, [], [])
    bids, asks = ([Level(float(price), float(qty)) for price, qty in side] for side in sides)
    return Book(bids[0].price, asks[0].price, float(mid), bids, asks)


def level_rows(levels: Levels, place: str) -> list[Level]:
    """Copy the levels, since they leave only when the handler ends."""
    if isinstance(levels, str | Mapping) or not isinstance(levels, Iterable):
        raise TypeError(f"{place}: expected a list of (price, qty), found {levels!r}")
    rows = []
    for at, level in enumerate(levels):
        try:
            row = Level(**level) if isinstance(level, Mapping) else Level(*level)
        except TypeError:
            raise TypeError(f"{place}[{at}]: expected (price, qty), found {level!r}") from None
        check_json(row.price, f"{place}[{at}].price")
        check_json(row.qty, f"{place}[{at}].qty")
        rows.append(row)
    return rows
