"""Makes sure that a model meets the columns that it has learned. The engine knows them by name only."""

import hashlib
import json
import warnings
import zlib
from collections.abc import Iterable, Sequence
from pathlib import Path

import numpy as np
import pandas as pd

from .columns import PRICES, SeriesFunction, Values, columns_of, silence

_VERSION = 1
_ROWS = 6000
_TOLERANCE = 1e-6


def record_columns(model: Path, function: SeriesFunction, sample: pd.DataFrame, names: Sequence[str]) -> None:
    """Write beside a model what the function makes of made-up candles. `sample` is a frame that it has been given."""
    symbol = sample.attrs["symbol"]
    first = _checksums(function, sample, symbol)
    second = _checksums(function, sample, symbol)
    kept = {name: first[name] for name in names if name in first and _agree(first[name], second.get(name))}
    if unkept := [name for name in names if name not in kept]:
        problem = "on made-up candles it fails, or is random or constant"
        warnings.warn(f"A later change of {', '.join(unkept)} cannot be noticed: {problem}.", stacklevel=4)
    record = {"version": _VERSION, "modelSha256": _sha256(model), "symbol": symbol, "columns": kept}
    _record_path(model).write_text(json.dumps(record, indent=2))


def check_columns(models: Iterable[Path], function: SeriesFunction, sample: pd.DataFrame) -> None:
    for model in models:
        path = _record_path(model)
        if not (path.is_file() and model.is_file()):
            continue
        try:
            record = json.loads(path.read_bytes())
            if record["modelSha256"] != _sha256(model):
                # The model was trained again, without a function.
                continue
            found = _checksums(function, sample, record["symbol"])
            changed = [name for name, sums in dict(record["columns"]).items() if not _agree(sums, found.get(name))]
        except (ValueError, KeyError, TypeError) as error:
            raise ValueError(f"{path} is damaged ({error!r}): train the model again") from None
        if changed:
            raise ValueError(
                f"series: the function no longer computes {', '.join(changed)} as it did for {model.name}: "
                "undo the change, or train again"
            )


def _checksums(function: SeriesFunction, sample: pd.DataFrame, symbol: str) -> dict[str, list[float]]:
    """Weighted sums, which bear the rounding of another machine. A column that never varies has none."""
    frame = _made_up(sample)
    frame.attrs["symbol"] = symbol
    try:
        with silence():
            columns = columns_of(function, frame)
    except Exception:
        return {}
    weights = _noise("weights")
    sums = {}
    for name, values in columns.items():
        finite = np.where(np.isfinite(values), values, 0).astype(float)
        if np.ptp(finite) > 0:
            sums[name] = [float(np.linalg.norm(finite)), float(finite.mean()), float(finite @ weights)]
    return sums


def _agree(sums: Sequence[float], others: Sequence[float] | None) -> bool:
    return others is not None and np.allclose(sums, others, rtol=0, atol=_TOLERANCE * sums[0])


def _made_up(sample: pd.DataFrame) -> pd.DataFrame:
    """Always the same candles, under the sample's names. Changing them would refuse every stored model."""
    closes = 100 * np.exp(np.cumsum(0.004 * _noise("close") ** 3))
    opens = np.append(100, closes[:-1]) * (1 + 0.001 * _noise("open"))
    highs = np.maximum(opens, closes) * (1 + 0.004 * np.abs(_noise("high")))
    lows = np.minimum(opens, closes) * (1 - 0.004 * np.abs(_noise("low")))
    own = [_noise(name) for name in sample.columns[len(PRICES) :]]
    values = np.column_stack([opens, highs, lows, closes, 1000 * np.exp(_noise("volume")), *own])
    zone = None if pd.DatetimeIndex(sample.index).tz is None else "UTC"
    return pd.DataFrame(
        values, pd.date_range("2020-01-01", periods=_ROWS, freq="h", tz=zone, name="time"), sample.columns
    )


def _noise(name: str) -> Values:
    # Only this generator keeps its numbers from one release of NumPy to the next.
    return np.random.RandomState(zlib.crc32(name.encode())).standard_normal(_ROWS)


def _record_path(model: Path) -> Path:
    return model.with_name(f"{model.name}.series.json")


def _sha256(path: Path) -> str:
    return hashlib.sha256(path.read_bytes()).hexdigest()
