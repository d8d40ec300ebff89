"""Runs a command of the engine, with keyword arguments for its options."""

import json
import re
import sys
from collections import deque
from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import date, timedelta
from decimal import Decimal
from typing import Any

from .engine import EngineError
from .kept_engine import borrowed_engine
from .keywords import unknown_keyword_text
from .rates import RATE_LIMITS, field_with_unit, with_unit
from .spelling import with_python_options

Duration = str | timedelta

_BY_VENUE = (
    "latency",
    "order-rate",
    "cash",
    "fee",
    "maker-fee",
    "slippage",
    "leverage",
    "maintenance",
    "tick",
    "lot",
    "min-notional",
)
_UNITS_MS = {"d": 86_400_000, "h": 3_600_000, "m": 60_000, "s": 1000, "ms": 1}
_PROGRESS = re.compile(r"  .* \(\d+ s\)$")
_UNKNOWN_OPTION = re.compile(r"error: unknown option '--([\w-]+)")
_NOTICES = ("warning: ", "note: ")
_ERROR_LINES_MAX = 200


def run_command(words: Sequence[str], options: Mapping[str, object]) -> Any:
    """Return what the command prints as JSON."""
    flags = [flag for name, value in options.items() for flag in _flags(name.replace("_", "-"), value)]
    with borrowed_engine([*words, "--json", *flags]) as engine:
        last_words = _pass_on(engine.lines())
        code, output = engine.code, engine.output
    if code != 0:
        if unknown := _UNKNOWN_OPTION.match(last_words):
            raise EngineError(unknown_keyword_text(words[0], unknown[1].replace("-", "_")))
        message = with_python_options(last_words.removeprefix("error: ").strip())
        raise EngineError(message or f"the engine has ended with code {code}")
    if last_words.startswith("error: "):
        # The run has succeeded, so the strategy has printed this itself.
        sys.stderr.write(last_words)
    return json.loads(output)


def option_values(value: object) -> list[str]:
    """An option is repeated for each item of a list, and for each `name=value` of a dict."""
    if isinstance(value, Mapping):
        return [f"{key}={_text(part)}" for key, part in value.items()]
    if isinstance(value, list | tuple):
        return [text for part in value for text in option_values(part)]
    return [] if value is None else [_text(value)]


def duration_text(duration: timedelta) -> str:
    ms = round(duration.total_seconds() * 1000)
    return next(f"{ms // size}{unit}" for unit, size in _UNITS_MS.items() if ms % size == 0)


def _pass_on(lines: Iterable[str]) -> str:
    """Show messages as they come, since a notebook does not show a child's own stderr.

    Return the last error, which is held back for the exception, or else the last lines.
    """
    shown: deque[str] = deque(maxlen=_ERROR_LINES_MAX)
    error: list[str] = []
    for line in lines:
        if _PROGRESS.match(line):
            if sys.stderr.isatty():
                sys.stderr.write(line)
        elif line.startswith("error: "):
            sys.stderr.writelines(error)
            error = [line]
        elif error:
            error.append(line)
        else:
            sys.stderr.write(with_python_options(line) if line.startswith(_NOTICES) else line)
            shown.append(line)
    return "".join(error or shown)


def _flags(flag: str, value: object) -> Iterator[str]:
    if isinstance(value, bool):
        if value and flag != "cache":
            yield f"--{flag}"
        elif not value and flag in ("check", "cache"):
            yield f"--no-{flag}"
    elif isinstance(value, Mapping) and flag == "instrument":
        for name, part in value.items():
            yield f"--{flag}={name}={_text(field_with_unit(part, name.rpartition(':')[2], f'instrument: {name}'))}"
    elif isinstance(value, Mapping) and flag in _BY_VENUE:
        for venue, part in value.items():
            text = _text(_with_unit(flag, part))
            yield f"--{flag}={text}" if venue == "*" else f"--{flag}={venue}={text}"
    elif isinstance(value, Mapping) and flag in ("columns", "funding-columns"):
        yield f"--{flag}={','.join(option_values(value))}"
    else:
        for text in option_values(_with_unit(flag, value)):
            # The engine suggests the nearest option only for a name that stands alone.
            yield from [f"--{flag}={text}"] if text.startswith("-") else [f"--{flag}", text]


def _with_unit(flag: str, value: object) -> object:
    keyword = flag.replace("-", "_")
    return with_unit(value, keyword) if keyword in RATE_LIMITS else value


def _text(value: object) -> str:
    if isinstance(value, float):
        return f"{Decimal(str(value)):f}"
    if isinstance(value, timedelta):
        return duration_text(value)
    return value.isoformat() if isinstance(value, date) else str(value)
