"""What a strategy holds of a column of text. The engine keeps the texts."""

from collections.abc import Callable
from typing import Any

from .pipe import fields


class KnownText(dict[str, Any]):
    """One text of your own data. It is a dict too, so it can go into a question or the state as it is."""

    @property
    def text(self) -> str:
        return str(self["text"])

    @property
    def age_ms(self) -> int:
        """The time from when it became known until this close."""
        return int(self["ageMs"])


class Texts:
    """A column of text in your own data, such as headlines."""

    def __init__(self, call: Callable[..., Any], at: int) -> None:
        self._call = call
        self._at = at

    def last(self, count: int, *, within: str | None = None) -> list[KnownText]:
        """Up to `count` of the newest texts that were known at the last close, oldest first.

        `count` is at most 1,000. With `within`, such as "1d", only younger texts count.
        With `within="bar"`, those since the previous bar do, also over a weekend.
        """
        return [KnownText(each) for each in self._call("texts", self._at, count, fields(within=within))]
