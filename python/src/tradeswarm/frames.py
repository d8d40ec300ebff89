"""Turns frames into files. An option that takes a file takes a frame or a Series, a dict of them, or a list."""

import hashlib
import json
import os
import re
from collections.abc import Iterator, Mapping, Sequence
from datetime import date
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd

from .rates import field_with_unit
from .storage import store, store_together
from .strategy.pipe import camel

type Table = pd.DataFrame | pd.Series[Any]
type Source = Table | Mapping[str, Table] | str | os.PathLike[str]
type Data = Source | Sequence[Source]

_OPTIONS = ("data", "extra_data", "funding", "rates", "benchmark")
AT_VENUE = re.compile(r"[A-Za-z][\w-]*=")
_FULL_NAME = re.compile(r".+@[A-Za-z][\w-]*")
_SYMBOL_NAMES = ("symbol", "ticker", "pair", "instrument")
_LEVEL_ROLES = {"string": "symbol", "datetime64": "time", "period": "time", "date": "time"}
_PERIOD_END = "period_end"
"""Under this name, the engine does not take times for the starts of further periods."""
_OWN_ROWS_MAX = 5_000_000
"""The engine reads no longer table of own data, and would refuse it only once it was written."""
_files: dict[tuple[Path, str, bytes | None], Path] = {}
"""The frames that have been stored, by folder, name and digest."""


def with_files(options: Mapping[str, Any], folder: Path) -> dict[str, Any]:
    """Return the options with a stored file in place of each frame."""
    stored = dict(options)
    if options.get("stamps") is None and _are_resampled_weeks(options.get("data")):
        stored["stamps"] = "close"
    for name, value in options.items():
        if name == "instruments" and (isinstance(value, Mapping) or _is_table(value)):
            stored[name] = str(store(folder, "instruments.yaml", _instruments(value)))
        elif name in _OPTIONS and value is not None:
            paths = list(_paths(name, value, name, folder))
            is_by_venue = name == "funding" and len(paths) > 1 and all(map(AT_VENUE.match, paths))
            is_single = name in ("funding", "benchmark") and not is_by_venue
            if is_single and len(paths) != 1:
                raise ValueError(f"{name}: expected one table, found {len(paths)}")
            stored[name] = paths[0] if is_single else paths
        elif any(True for _ in tables_in(value)):
            raise TypeError(f"{name} takes no frame; these do: {', '.join(_OPTIONS)} and instruments")
    return stored


def tables_in(value: object) -> Iterator[Table]:
    if isinstance(value, pd.DataFrame | pd.Series):
        yield value
    elif isinstance(value, Mapping | list | tuple):
        for part in value.values() if isinstance(value, Mapping) else value:
            yield from tables_in(part)


def _are_resampled_weeks(data: object) -> bool:
    """`resample("W")` names a week after its last day, which no file would show. A Monday is usually a first day."""
    if isinstance(data, Mapping | list | tuple):
        parts = data.values() if isinstance(data, Mapping) else data
        return len(parts) > 0 and all(map(_are_resampled_weeks, parts))
    index = getattr(data, "index", None)
    return isinstance(index, pd.DatetimeIndex) and re.fullmatch(r"\d?W-(?!MON).*", index.freqstr or "") is not None


def _is_table(value: object) -> bool:
    """Polars and Arrow have `to_pandas`."""
    return isinstance(value, pd.DataFrame | pd.Series) or hasattr(value, "to_pandas")


def _paths(option: str, value: Any, place: str, folder: Path) -> Iterator[str]:
    if isinstance(value, str | os.PathLike):
        yield os.fspath(value)
    elif isinstance(value, Sequence) and (value or option != "data"):
        for at, part in enumerate(value):
            yield from _paths(option, part, f"{place}[{at}]", folder)
    elif option in ("data", "funding") and (by_venue := _by_venue(value)):
        for venue, tables in by_venue.items():
            yield from (f"{venue}={path}" for path in _paths(option, tables, place, folder))
    elif _is_table(value) or (isinstance(value, Mapping) and value):
        frames = [
            (re.sub(r"[^\w.=^-]", "_", name)[:60] + ".csv", frame) for name, frame in _named(option, value, place)
        ]
        if option == "funding":
            yield str(store_together(folder, {name: _csv(frame) for name, frame in frames}))
        else:
            yield from (str(_stored(folder, name, frame)) for name, frame in frames)
    else:
        raise TypeError(
            f"{place}: expected a frame, frames by symbol or paths, found {type(value).__name__} without them"
        )


def _by_venue(value: object) -> dict[str, dict[str, Any]]:
    """Tables by venue and symbol. Empty unless each has a full name, such as `BTCUSDT@binance`."""
    by_venue: dict[str, dict[str, Any]] = {}
    if isinstance(value, Mapping) and all(_FULL_NAME.fullmatch(str(name)) for name in value):
        for name, table in value.items():
            symbol, _, venue = name.rpartition("@")
            by_venue.setdefault(venue.lower(), {})[symbol] = table
    return by_venue


def _named(option: str, value: Any, place: str) -> Iterator[tuple[str, pd.DataFrame]]:
    """The tables, with names for their files. The engine takes the name for the symbol if a table has none."""
    if isinstance(value, Mapping):
        for key, part in value.items():
            is_column = option == "extra_data" and isinstance(part, pd.Series)
            frame = _frame(option, part.rename(key) if is_column else part, f"{place}[{key!r}]")
            yield str(key), frame if option == "extra_data" and key in frame.columns else frame.assign(symbol=key)
        return
    frame = _frame(option, value, place)
    if option == "funding":
        yield from _funding_by_symbol(frame)
    elif option == "extra_data":
        yield str(next(iter(frame.select_dtypes(["number", "bool"]).columns), option)), frame
    else:
        name = value.name if isinstance(value, pd.Series) else None
        yield name if isinstance(name, str) and not re.search("close|price", name, re.I) else option.upper(), frame


def _frame(option: str, table: Any, place: str) -> pd.DataFrame:
    if not _is_table(table):
        raise TypeError(f"{place}: expected a DataFrame or a Series, found {type(table).__name__}")
    if not isinstance(table, pd.DataFrame | pd.Series):
        table = table.to_pandas()
    if table.empty:
        raise ValueError(f"{place}: the frame is empty")
    if option == "extra_data" and len(table) > _OWN_ROWS_MAX:
        raise ValueError(f"{place}: expected at most {_OWN_ROWS_MAX:,} rows, found {len(table):,}")
    if isinstance(table, pd.Series):
        column = {"funding": "funding_rate", "extra_data": table.name}.get(option, "close")
        if column is None:
            raise ValueError(f'{place}: the Series needs a name for its column, as in series.rename("mood")')
        table = table.to_frame(column)
    frame: pd.DataFrame = _stacked(table, place) if isinstance(table.columns, pd.MultiIndex) else table
    if isinstance(frame.index, pd.MultiIndex):
        frame = _with_levels_as_columns(frame)
    frame = _with_levels_named(frame)
    if option == "extra_data":
        return _with_period_ends(frame)
    if option != "funding":
        frame = _without_blank_rows(frame)
    if isinstance(frame.index, pd.PeriodIndex):
        frame = frame.to_timestamp()
    if isinstance(frame.index, pd.DatetimeIndex):
        frame = frame.drop(columns="time", errors="ignore").rename_axis("time")
    return frame


def _stacked(frame: pd.DataFrame, place: str) -> pd.DataFrame:
    """Columns by field and symbol, as yfinance has them, become rows with a symbol."""
    # A column that `reset_index` or the user has added has only one name, and is for all symbols.
    is_shared = frame.columns.get_level_values(-1) == ""
    shared = pd.DataFrame(frame.loc[:, is_shared]).set_axis(frame.columns[is_shared].get_level_values(0), axis=1)
    frame = frame.loc[:, ~is_shared]
    levels = [frame.columns.unique(level) for level in range(frame.columns.nlevels)]
    has_symbols = ["close" not in level.astype(str).str.lower() for level in levels]
    if all(has_symbols):
        has_symbols = [str(level.name).lower() in _SYMBOL_NAMES for level in levels]
    if sorted(has_symbols) != [False, True]:
        raise ValueError(f'{place}: expected one level of columns with fields, and one that is named "symbol"')
    at = has_symbols.index(True)
    parts = {symbol: pd.DataFrame(frame.xs(symbol, axis=1, level=at)) for symbol in levels[at]}
    rows = []
    for symbol, part in parts.items():
        has_values = part.notna().any(axis=1).to_numpy()
        whole = pd.concat([shared, part], axis=1).assign(symbol=symbol)
        # A symbol without any value stays, so that the engine names it.
        rows.append(whole[has_values] if has_values.any() else whole)
    return pd.concat(rows)


def _without_blank_rows(frame: pd.DataFrame) -> pd.DataFrame:
    """pandas writes a time without a candle as a row of NaN, and yfinance may give it a volume of 0."""
    numbers = frame.select_dtypes("number")
    is_missing = numbers.isna()
    if not is_missing.to_numpy().any():
        return frame
    is_blank = is_missing.any(axis=1) & (is_missing | (numbers == 0)).all(axis=1)
    has_close = "close" in [str(name).lower() for name in numbers.columns]
    symbols = next((frame[name] for name in frame.columns if str(name).lower() in _SYMBOL_NAMES), None)
    # A symbol without any candle stays, so that the engine names it.
    is_all = is_blank.all() if symbols is None else is_blank.groupby(symbols.to_numpy()).transform("all").to_numpy()
    return frame[~is_blank.to_numpy() | is_all] if has_close else frame


def _with_levels_as_columns(frame: pd.DataFrame) -> pd.DataFrame:
    """`stack` and `concat` leave levels unnamed. One of text holds the symbols, and one of times the times."""
    levels = [frame.index.get_level_values(at) for at in range(frame.index.nlevels)]
    names = [level.name or _LEVEL_ROLES.get(level.inferred_type) for level in levels]
    kept = [name for name in names if name is not None and name not in frame.columns]
    return frame.rename_axis(names).reset_index(kept).reset_index(drop=True)


def _with_levels_named(frame: pd.DataFrame) -> pd.DataFrame:
    """`reset_index` makes columns such as `level_0` of the levels that have no name."""
    taken = {"symbol" if (low := str(name).lower()) in _SYMBOL_NAMES else low for name in frame.columns}
    levels = [name for name in ("level_0", "level_1") if name in frame.columns]
    roles = {name: _LEVEL_ROLES.get(pd.api.types.infer_dtype(frame[name])) for name in levels}
    return frame.rename(columns={name: role for name, role in roles.items() if role and role not in taken})


def _with_period_ends(frame: pd.DataFrame) -> pd.DataFrame:
    """The figure of a week or a quarter is not known before its end."""
    frame = frame.copy(deep=False)
    if isinstance(frame.index, pd.PeriodIndex):
        frame.index = period_ends(frame.index).rename("known_at" if frame.index.name == "known_at" else _PERIOD_END)
    if isinstance(frame.index, pd.DatetimeIndex) and frame.index.name is None and "time" not in frame.columns:
        frame = frame.rename_axis("time")
    for name, column in frame.items():
        if isinstance(column.dtype, pd.PeriodDtype):
            frame[name] = period_ends(pd.PeriodIndex(column))
            if name != "known_at" and not isinstance(frame.index, pd.DatetimeIndex) and _PERIOD_END not in frame:
                frame = frame.rename(columns={name: _PERIOD_END})
    return frame


def period_ends(periods: pd.PeriodIndex) -> pd.DatetimeIndex:
    ends = periods.to_timestamp(how="end").ceil("ms")
    # The engine reads midnights as dates, which count from their end.
    return ends - pd.Timedelta(days=1) if ends.equals(ends.normalize()) else ends


def _funding_by_symbol(frame: pd.DataFrame) -> Iterator[tuple[str, pd.DataFrame]]:
    """The engine wants a file for each symbol. A frame has the symbols in a column, or a column for each."""
    symbols = next((name for name in frame.columns if str(name).lower() in _SYMBOL_NAMES), None)
    has_rates = any(re.search("funding|rate$", str(name), re.I) for name in frame.columns)
    if symbols is not None:
        yield from ((str(symbol), rows) for symbol, rows in frame.groupby(symbols, dropna=False, observed=True))
    elif has_rates or not isinstance(frame.index, pd.DatetimeIndex):
        yield "FUNDING", frame
    else:
        for symbol, rates in frame.items():
            yield str(symbol), rates.dropna().to_frame("funding_rate").assign(symbol=str(symbol))


def _stored(folder: Path, name: str, frame: pd.DataFrame) -> Path:
    """To write a frame as text takes longer than to backtest it, so the file of an equal frame serves again."""
    digest = _digest_of(frame)
    path = _files.get((folder, name, digest))
    if path is None or not path.exists():
        path = store(folder, name, _csv(frame))
        if digest is not None:
            _files[folder, name, digest] = path
    return path


def _digest_of(frame: pd.DataFrame) -> bytes | None:
    """Equal for frames with the same text. None for one with objects, since 1 and True would count as equal."""
    parts: list[Any] = [frame.index, *(column for _, column in frame.items())]
    digest = hashlib.sha256(repr([frame.index.names, list(frame.columns), [each.dtype for each in parts]]).encode())
    for part in parts:
        if isinstance(part.dtype, pd.DatetimeTZDtype):
            digest.update(pd.DatetimeIndex(part).tz_convert(None).to_numpy().tobytes())
        elif isinstance(part.dtype, np.dtype) and part.dtype != object:
            digest.update(part.to_numpy().tobytes())
        elif pd.api.types.infer_dtype(part, skipna=False) == "string":
            digest.update(repr(part.tolist()).encode())
        else:
            return None
    return digest.digest()


def _csv(frame: pd.DataFrame) -> bytes:
    has_index = any(frame.index.names) or not pd.api.types.is_integer_dtype(frame.index)
    return frame.to_csv(index=has_index).encode()


def _instruments(described: Any) -> bytes:
    """Fields by symbol, from a dict or from a frame with a row for each symbol. JSON is YAML too."""
    if not isinstance(described, Mapping):
        frame = pd.DataFrame(described)
        described = (frame.set_index("symbol") if "symbol" in frame.columns else frame).to_dict("index")
    return json.dumps(
        {str(symbol): _with_units(_field(fields), str(symbol)) for symbol, fields in described.items()}, indent=2
    ).encode()


def _with_units(fields: Any, symbol: str) -> Any:
    """A number for a rate is a fraction here too."""
    for group in ("fees", "margin"):
        values = fields.get(group) if isinstance(fields, dict) else None
        for name in values if isinstance(values, dict) else ():
            path = f"{group}.{name}"
            fields[group][name] = field_with_unit(fields[group][name], path, f"instruments: {symbol}: {path}")
    return fields


def _field(value: Any) -> Any:
    """A Series becomes values by date, as splits and dividends are written. Empty cells are left out."""
    if isinstance(value, Mapping | pd.Series):
        fields = {camel(str(_field(key))): _field(part) for key, part in value.items()}
        return {name: part for name, part in fields.items() if isinstance(part, list) or pd.notna(part)}
    if isinstance(value, list | tuple | pd.Index):
        return [_field(part) for part in value]
    if isinstance(value, date) and pd.notna(value):
        return f"{value:%Y-%m-%d}"
    return value.tolist() if hasattr(value, "tolist") else value
