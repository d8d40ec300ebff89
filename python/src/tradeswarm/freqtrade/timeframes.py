"""Freqtrade's lengths of candles, such as "5m", and the functions on them that strategies import."""

import re
from datetime import UTC, datetime, timedelta

_SECONDS = {"M": 2_592_000, "w": 604_800, "d": 86_400, "h": 3_600, "m": 60, "s": 1}
_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
_FIRST_MONDAY = _EPOCH + timedelta(days=4)


def timeframe_to_seconds(timeframe: str) -> int:
    if not isinstance(timeframe, str) or not re.fullmatch(r"[1-9]\d*[smhdwM]", timeframe):
        raise TypeError(f'timeframe: expected a length such as "5m", "1h" or "1d", found {timeframe!r}')
    return int(timeframe[:-1]) * _SECONDS[timeframe[-1]]


def timeframe_to_minutes(timeframe: str) -> int:
    return timeframe_to_seconds(timeframe) // 60


def timeframe_to_msecs(timeframe: str) -> int:
    return timeframe_to_seconds(timeframe) * 1_000


def is_multiple(timeframe: str, shorter: str) -> bool:
    return timeframe_to_seconds(timeframe) % timeframe_to_seconds(shorter) == 0


def timeframe_to_prev_date(timeframe: str, date: datetime | None = None) -> datetime:
    """The opening of the candle that holds the date."""
    return _opening(timeframe, date, 0)


def timeframe_to_next_date(timeframe: str, date: datetime | None = None) -> datetime:
    """The opening of the candle after that which holds the date."""
    return _opening(timeframe, date, 1)


def date_minus_candles(timeframe: str, candle_count: int, date: datetime | None = None) -> datetime:
    """The opening of the candle that is so many before that which holds the date."""
    return _opening(timeframe, date, -candle_count)


def _opening(timeframe: str, date: datetime | None, candles_later: int) -> datetime:
    length = timedelta(seconds=timeframe_to_seconds(timeframe))
    date = (date or datetime.now(UTC)).astimezone(UTC)
    if timeframe.endswith("M"):
        months = int(timeframe[:-1])
        year, month = divmod(((12 * date.year + date.month - 1) // months + candles_later) * months, 12)
        return datetime(year, month + 1, 1, tzinfo=UTC)
    origin = _FIRST_MONDAY if timeframe.endswith("w") else _EPOCH
    return origin + ((date - origin) // length + candles_later) * length


def interval_of(timeframe: str) -> str:
    """As `Bars` spells it."""
    timeframe_to_seconds(timeframe)
    return timeframe.replace("M", "mo")


def timeframe_of(step: timedelta) -> str:
    """Of candles whose openings are at least so far apart."""
    if 28 <= step.days <= 31:
        return "1M"
    seconds = max(1, int(step.total_seconds()))
    return next(f"{seconds // size}{unit}" for unit, size in _SECONDS.items() if unit != "M" and seconds % size == 0)
