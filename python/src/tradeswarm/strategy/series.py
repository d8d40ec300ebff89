"""What a strategy holds of a series. The engine computes it."""

import math
import operator
from collections.abc import Callable
from typing import TYPE_CHECKING, Any, NamedTuple, SupportsFloat

from .pipe import camel

if TYPE_CHECKING:
    from .indicator import Declarations

NOT_READY = -1.0


def _left[Result](combine: Callable[[float, float], Result]) -> Callable[[Lines, SupportsFloat], Result]:
    return lambda self, other: combine(self.value, float(other))


def _right[Result](combine: Callable[[float, float], Result]) -> Callable[[Lines, SupportsFloat], Result]:
    return lambda self, other: combine(float(other), self.value)


class Lines:
    """`value`, and any other lines such as `upper`. In arithmetic and comparisons it stands for its `value`."""

    value: float

    def __init__(self, lines: dict[str, float] | None = None) -> None:
        vars(self).update(lines or {"value": math.nan})

    def __getattr__(self, line: str) -> float:
        lines: dict[str, float] = vars(self)
        if camel(line) in lines:
            return lines[camel(line)]
        raise AttributeError(f"the indicator has no line {line}; it has {', '.join(lines)}")

    def __float__(self) -> float:
        return self.value

    def __neg__(self) -> float:
        return -self.value

    def __abs__(self) -> float:
        return abs(self.value)

    def __round__(self, digits: int | None = None) -> float:
        return round(self.value, digits)

    def __format__(self, spec: str) -> str:
        return format(self.value, spec)

    def __str__(self) -> str:
        return str(self.value)

    def __eq__(self, other: object) -> bool:
        """Two whole series are equal only if they are the same, so that lists and dicts can hold them."""
        if isinstance(self, Indicator) and isinstance(other, Indicator):
            return self is other
        return isinstance(other, int | float | Lines) and self.value == float(other)

    __hash__ = object.__hash__
    __pos__ = __float__
    __lt__ = _left(operator.lt)
    __le__ = _left(operator.le)
    __gt__ = _left(operator.gt)
    __ge__ = _left(operator.ge)
    __add__ = _left(operator.add)
    __sub__ = _left(operator.sub)
    __mul__ = _left(operator.mul)
    __truediv__ = _left(operator.truediv)
    __floordiv__ = _left(operator.floordiv)
    __mod__ = _left(operator.mod)
    __pow__ = _left(operator.pow)
    __radd__ = _right(operator.add)
    __rsub__ = _right(operator.sub)
    __rmul__ = _right(operator.mul)
    __rtruediv__ = _right(operator.truediv)
    __rfloordiv__ = _right(operator.floordiv)
    __rmod__ = _right(operator.mod)
    __rpow__ = _right(operator.pow)


class Sent(NamedTuple):
    """Where a series stands among the numbers that the engine has sent. Most of them are never read.

    The first is how many values this close has added, or NOT_READY. Its lines follow, and then its lines before.
    """

    names: list[str]
    place: int


class Indicator(Lines):
    """A series, with its lines at the last closed bar. All are NaN until it is ready."""

    def __init__(self, owner: Declarations, at: int, line: str | None = None) -> None:
        self._owner = owner
        self._at = at
        self._line = line

    def __getattr__(self, line: str) -> float:
        if line.startswith("_"):
            raise AttributeError(line)
        owner = self._owner
        names, place = owner._sent[self._at]
        if self._line is None and line in names and not owner._is_computing:
            return owner._numbers[owner._first + place + 1 + names.index(line)]
        value: float = getattr(self.ago(0), line)
        return value

    @property
    def value(self) -> float:  # type: ignore[override]
        owner = self._owner
        if self._line is None and not owner._is_computing:
            # The first line of every series is its value.
            return owner._numbers[owner._first + owner._sent[self._at].place + 1]
        return self.ago(0).value

    @property
    def is_ready(self) -> bool:
        if self._owner._is_computing:
            return self._ask("isReady") == [1]
        return self._new_rows() != NOT_READY

    @property
    def previous(self) -> Lines:
        return self.ago(1)

    def ago(self, bars: int) -> Lines:
        """Its lines so many of its own bars back."""
        owner = self._owner
        sent = owner._sent[self._at]
        # A function may be asked about an earlier close, of which only the engine has the values.
        if bars not in (0, 1) or owner._is_computing:
            names = sent.names if self._line is None else ["value"]
            return Lines(dict(zip(names, self._ask("ago", bars), strict=True)))
        first = owner._first + sent.place + 1 + (0, len(sent.names))[bars]
        lines = Lines(dict(zip(sent.names, owner._numbers[first : first + len(sent.names)], strict=True)))
        return lines if self._line is None else Lines({"value": getattr(lines, self._line)})

    def line(self, name: str) -> Indicator:
        """One of its lines, as a series of its own."""
        return Indicator(self._owner, self._at, camel(name))

    def crossed_above(self, other: Indicator | float) -> bool:
        """True at the one close at which it has risen above a series or a fixed level."""
        return self > other and self._crossed("crossedAbove", other)

    def crossed_below(self, other: Indicator | float) -> bool:
        return self < other and self._crossed("crossedBelow", other)

    @property
    def _name(self) -> list[object]:
        return [self._at, self._line]

    def _crossed(self, question: str, other: Indicator | float) -> bool:
        """Whether it was on the other side, or level, at the close before this one."""
        term = other._name if isinstance(other, Indicator) else float(other)
        before = self._value_before()
        other_before = other._value_before() if isinstance(other, Indicator) else float(other)
        if before is None or other_before is None or not math.isfinite(other):
            return self._ask(question, term) == [1]
        found = before <= other_before if question == "crossedAbove" else before >= other_before
        self._owner._crossings.append([self._name, question, term, found])
        return found

    def _value_before(self) -> float | None:
        """None if only the engine knows it."""
        new_rows = self._new_rows()
        if not self._owner._knows_new_rows or self._owner._is_computing or new_rows not in (0, 1):
            return None
        value = self.ago(int(new_rows)).value
        # An infinity arrives as NaN too.
        return None if math.isnan(value) else value

    def _new_rows(self) -> float:
        owner = self._owner
        return owner._numbers[owner._first + owner._sent[self._at].place]

    def _ask(self, question: str, term: Any = None) -> list[float]:
        return [number(each) for each in self._owner._call("series", self._name, question, term)]


class Column(Indicator):
    """A series of your own data."""

    @property
    def age_ms(self) -> float:
        """The time from when its value became known until this close. NaN before the first value."""
        return self._ask("ageMs")[0]


def number(value: float | None) -> float:
    """JSON has no NaN, and writes 100.0 as 100."""
    return math.nan if value is None else float(value)
