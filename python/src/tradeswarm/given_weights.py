"""Makes a strategy of weights that a notebook has computed beforehand."""

import difflib
from collections.abc import Mapping, Sequence
from typing import Any

import numpy as np
import pandas as pd

from .candle_times import CandleTimes, read_candle_times
from .frames import AT_VENUE, Table, tables_in
from .look_ahead.variables import Outcome
from .tables.strategy import TableStrategy

NOT_CHECKED = Outcome(
    "not checked",
    "Look-ahead cannot be checked in weights that were computed beforehand: "
    "compute them in the method weights of a TableStrategy.",
)
_UNNAMED = "DATA"
"""The symbol of candles that name none."""
_DAY = pd.Timedelta(days=1)
_EVENING = pd.Timedelta(hours=8)
"""A day may open so long before its midnight, as that of a future or a currency does."""
_NAMES_MAX = 10


def class_of_weights(weights: Table, options: Mapping[str, Any], data: object) -> type[TableStrategy]:
    """A table that holds the weights. `options` are those of the run, with files for frames, and `data` is as given."""
    if options.get("luck") is not None:
        raise ValueError("luck: weights that were computed beforehand do not fit other histories: use a TableStrategy")
    if any(AT_VENUE.match(path) for path in options["data"]):
        raise ValueError("weights: expected the candles of one venue, without its name: for several, write a strategy")
    if isinstance(weights, pd.DataFrame) and {"open", "close"} <= {str(name).lower() for name in weights.columns}:
        raise ValueError("weights: found the columns of candles: the weights come first, and then the candles")
    # Weights after the end of the period are as fine as candles are.
    markets = read_candle_times(options)
    frame = _by_symbol(_wide(weights), [market.symbol for market in markets])
    given = _as_times(frame.index)
    times = _openings_of_days(given, markets)
    has_dates = times is not None
    if times is None:
        times = _times_in_utc(given, options.get("time_zone"), data)
        _check_ends(times, markets)
    return _class_holding(
        times.as_unit("ns").to_numpy("datetime64[ns]"), list(frame.columns), _numbers(frame), has_dates
    )


def _class_holding(times: Any, symbols: list[str], numbers: Any, has_dates: bool) -> type[TableStrategy]:
    """The class is stored with the run, so it uses nothing of this module."""

    class Weights(TableStrategy):
        def __init__(self, tolerance: float = 0.0) -> None:
            self.tolerance = tolerance

        def weights(self, candles: pd.DataFrame) -> pd.DataFrame:
            index = pd.DatetimeIndex(candles.index)
            opening = (index.tz_localize(None).normalize() if has_dates else index.tz_convert(None)).to_numpy()
            kept = (times >= opening[0]) & (times <= opening[-1]) if len(opening) else slice(0)
            rows = index[opening.searchsorted(times[kept])] if has_dates else pd.DatetimeIndex(times[kept], tz="UTC")
            return pd.DataFrame(numbers[kept], rows, symbols)

    return Weights


def _wide(weights: Table) -> Table:
    """A Series by time and symbol gets a column for each symbol."""
    if weights.empty:
        raise ValueError("weights: the frame is empty")
    index = weights.index
    if index.has_duplicates:
        raise ValueError(f"weights: there are two rows for {index[index.duplicated()][0]}")
    if not isinstance(index, pd.MultiIndex):
        return weights
    of_symbols = [at for at, level in enumerate(index.levels) if level.inferred_type in ("string", "categorical")]
    if not isinstance(weights, pd.Series) or index.nlevels != 2 or len(of_symbols) != 1:
        raise ValueError("weights: expected a row for each time, or a Series by time and symbol")
    return weights.unstack(of_symbols[0])


def _by_symbol(weights: Table, symbols: Sequence[str]) -> pd.DataFrame:
    known = ", ".join(symbols[:_NAMES_MAX]) + (" and more" if len(symbols) > _NAMES_MAX else "")
    if isinstance(weights, pd.Series):
        if len(symbols) > 1 and weights.name not in symbols:
            raise ValueError(
                f"weights: the candles have {known}, so name the Series after one of them, "
                "or give a frame with a column for each"
            )
        return weights.to_frame(weights.name if len(symbols) > 1 else symbols[0])
    if list(symbols) == [_UNNAMED] and len(weights.columns) == 1:
        return weights.set_axis([_UNNAMED], axis="columns")
    frame = weights.set_axis([str(name) for name in weights.columns], axis="columns")
    for name in frame.columns:
        if name not in symbols:
            near = difflib.get_close_matches(name, symbols, 1)
            hint = f"did you mean {near[0]}?" if near else f"they have {known}"
            raise ValueError(f"weights: the candles have no symbol {name}; {hint}")
    if frame.columns.has_duplicates:
        raise ValueError(f"weights: there are two columns for {frame.columns[frame.columns.duplicated()][0]}")
    return frame


def _as_times(index: "pd.Index[Any]") -> pd.DatetimeIndex:
    if isinstance(index, pd.PeriodIndex):
        index = index.to_timestamp()
    if index.inferred_type not in ("datetime64", "datetime", "date") or index.hasnans:
        found = "a missing time" if index.hasnans else repr(index[:1].tolist()[0])
        raise TypeError(f"weights: expected the candles' opening times as the index, found {found}")
    return pd.DatetimeIndex(index)


def _openings_of_days(times: pd.DatetimeIndex, markets: Sequence[CandleTimes]) -> pd.DatetimeIndex | None:
    """Midnights are dates if the candles are daily, and a market's day opens in its own zone. None for other times."""
    if not (times == times.normalize()).all():
        return None
    openings = []
    for market in markets:
        opening = market.openings
        if len(opening) < 2 or (opening[1:] - opening[:-1]).min() < pd.Timedelta(hours=23):
            return None
        local = opening.tz_convert(market.time_zone).tz_localize(None)
        openings.append((local + _EVENING).normalize().to_series())
    by_day = pd.concat(openings).groupby(level=0).max()
    steps = by_day.index.to_series().diff()
    # A week or a month may be stamped with any of its days.
    reach = steps.max() - _DAY if steps.min() > 5 * _DAY else 0 * _DAY
    found = by_day.reindex(times.tz_localize(None), method="ffill", tolerance=reach)
    if found.hasnans:
        raise ValueError(f"weights: no candle opens on {found.index[found.isna()].min():%Y-%m-%d}")
    return pd.DatetimeIndex(found)


def _times_in_utc(times: pd.DatetimeIndex, time_zone: str | None, data: object) -> pd.DatetimeIndex:
    if times.tz is not None:
        return times.tz_convert("UTC")
    zones = {str(zone) for table in tables_in(data) if (zone := getattr(table.index, "tz", None)) is not None}
    if time_zone is None and zones - {"UTC"}:
        # As UTC, each weight could meet a candle that is hours earlier than the one that it was computed from.
        zone = min(zones - {"UTC"})
        raise ValueError(f'weights: their times have no zone, unlike those of the candles: use tz_localize("{zone}")')
    try:
        return times.tz_localize(time_zone or "UTC", ambiguous="infer").tz_convert("UTC")
    except Exception as error:
        raise ValueError(f"weights: their times cannot be read as those of {time_zone}: {error}") from None


def _check_ends(times: pd.DatetimeIndex, markets: Sequence[CandleTimes]) -> None:
    """The class drops the rows beyond its frame, since that may be a cut one. So the ends are checked here."""
    ends = pd.to_datetime([each.openings[at] for each in markets for at in (0, -1)], utc=True)
    outside = times[(times < ends.min()) | (times > ends.max())]
    if len(outside) > 0:
        span = f"the first opens at {ends.min()}, and the last at {ends.max()}"
        raise ValueError(f"weights: no candle opens at {outside.min()}: {span}")


def _numbers(frame: pd.DataFrame) -> Any:
    """True is 1."""
    for name, column in frame.items():
        kind = pd.api.types.infer_dtype(column)
        if kind not in ("floating", "integer", "mixed-integer-float", "decimal", "boolean", "empty"):
            raise TypeError(f"weights: expected numbers or booleans for {name}, found {kind} values")
    numbers = frame.astype(object).where(frame.notna(), np.nan).to_numpy(float)
    if np.isinf(numbers).any():
        row, at = np.argwhere(np.isinf(numbers))[0]
        place = f"{frame.columns[at]} at {frame.index[row]}"
        raise ValueError(f"weights: expected a share of equity or NaN, found {numbers[row, at]} for {place}")
    if np.isnan(numbers).all():
        raise ValueError("weights: all are NaN, so nothing would be traded")
    return numbers
