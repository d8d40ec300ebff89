"""A number for a rate is a fraction. One that can only have been meant as a per cent is refused."""

from decimal import Decimal
from numbers import Real
from typing import NamedTuple


class _Limits(NamedTuple):
    plausible: float
    """The largest fraction that anybody means."""
    possible: float
    """The largest that the engine takes."""


_OF_FEES = _Limits(0.01, 0.1)
_OF_SHARES = _Limits(1, 1)
RATE_LIMITS = {
    "fee": _OF_FEES,
    "maker_fee": _OF_FEES,
    "slippage": _Limits(0.01, 0.5),
    "maintenance": _Limits(0.5, 0.5),
    "borrow": _Limits(1, 10),
    "cash_rate": _OF_SHARES,
    "volume_share": _OF_SHARES,
    "permanent": _OF_SHARES,
    "hold_out": _OF_SHARES,
}
"""By the keyword of each option that takes a rate."""


def with_unit(value: object, keyword: str, place: str | None = None) -> object:
    """Write a fraction in per cent, and leave any other value as it is. `place` names it, if the keyword does not."""
    if isinstance(value, bool) or not isinstance(value, Real | Decimal):
        return value
    number = _decimal(value)
    limits = RATE_LIMITS[keyword]
    if not number.is_finite() or abs(float(number)) <= limits.plausible:
        return f"{number.scaleb(2):f}%"
    as_fraction, as_percent = f"{number.scaleb(2):f}%", f"{number:f}%"
    message = f'{place or keyword}: {number:f} would be {as_fraction}. For {as_percent}, write "{as_percent}"'
    message += f" or {number.scaleb(-2).normalize():f}."
    if float(number) <= limits.possible:
        message += f' If you do mean {as_fraction}, write "{as_fraction}".'
    raise ValueError(message)


def field_with_unit(value: object, path: str, place: str) -> object:
    """The same for a field of an instrument, such as `fees.rate`. A margin of 1 or more is an amount."""
    if path in ("fees.rate", "fees.makerRate"):
        return with_unit(value, "fee", place)
    is_share = path.startswith("margin.") and isinstance(value, float) and value < 1
    return f"{_decimal(value).scaleb(2):f}%" if is_share else value


def _decimal(number: object) -> Decimal:
    """By way of its text, a float32 has no more digits than it was given."""
    return Decimal(f"{float(str(number)):.12g}")
