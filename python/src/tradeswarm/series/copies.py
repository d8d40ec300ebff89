"""Computes a function's columns anew for each history of the luck test. The engine's side is python-series.ts."""

import base64
import json
from collections.abc import Iterator
from functools import cached_property
from pathlib import Path

import numpy as np
import pandas as pd

from .candles import Candles
from .columns import PRICES, Columns, SeriesFunction, Values, columns_of, differences, silence


class Copies:
    def __init__(self, function: SeriesFunction, computed: list[tuple[Candles, Columns]]) -> None:
        self._function = function
        self._real = {candles.symbol: (candles.frame, columns) for candles, columns in computed}

    def answer(self, file: Path) -> str:
        """A line of JSON with the columns for the history in the file, or with the reason why there are none."""
        try:
            with silence():
                columns = [each for symbol, rows in _markets(file) for each in self._changed_columns(symbol, rows)]
                return json.dumps({"columns": columns, "inputs": self._inputs})
        except Exception as error:
            return json.dumps({"failure": f"series: {type(error).__name__}: {error}"})

    def _changed_columns(self, symbol: str, rows: Values) -> Iterator[dict[str, str]]:
        real_frame, real_columns = self._real[symbol]
        if rows.shape[1] != len(real_frame):
            raise ValueError(f"the strategy runs on other candles of {symbol} than the function got: give interval=")
        frame = real_frame.assign(**dict(zip(real_frame.columns[: len(PRICES)], rows, strict=True)))
        columns = columns_of(self._function, frame)
        for name, real in real_columns.items():
            values = columns[name]
            if np.isinf(values).any():
                raise ValueError(f'the column "{name}" is infinite for {symbol}')
            if differences(values, real).any():
                encoded = base64.b64encode(values.astype(np.float64).tobytes()).decode()
                yield {"symbol": symbol, "name": name, "values": encoded}

    @cached_property
    def _inputs(self) -> list[str]:
        """The frame's own columns that the function needs. They keep their real values in every history."""
        frame, columns = next(iter(self._real.values()))
        own = frame.columns[len(PRICES) :]
        return [name for name in own if not self._gives(frame.drop(columns=name), columns)]

    def _gives(self, frame: pd.DataFrame, expected: Columns) -> bool:
        try:
            columns = columns_of(self._function, frame)
            return not any(differences(columns[name], values).any() for name, values in expected.items())
        except Exception:
            return False


def _markets(file: Path) -> Iterator[tuple[str, Values]]:
    with file.open("rb") as stream:
        while line := stream.readline():
            head = json.loads(line)
            numbers = np.frombuffer(stream.read(8 * len(PRICES) * head["rows"]))
            yield head["symbol"], numbers.reshape(len(PRICES), -1)
