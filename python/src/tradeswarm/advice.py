"""Advisers in a notebook: the options that choose their model, and their answers as a frame."""

import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pandas as pd

from .command import option_values, run_command
from .strategy.pipe import camel, plain

_COLUMNS = ["time", "agent", "adviser", "facts", "answer", "error", "orders", "fills", "tokens", "cost_usd"]


def with_model_flags(options: Mapping[str, Any]) -> dict[str, Any]:
    """Spell `model`, `model_option`, `model_budget` and `against` as the command takes them."""
    flags = dict(options)
    for name in ("model_option", "model_budget"):
        if isinstance(flags.get(name), Mapping):
            flags[name] = _fields(flags[name])
    if isinstance(flags.get("model"), Mapping):
        settings = dict(flags["model"])
        if "name" not in settings:
            raise ValueError('model: expected a name, or settings with a "name"')
        flags["model"] = settings.pop("name")
        flags["model_option"] = [_fields(settings), flags.get("model_option")]
    if (against := flags.get("against")) is not None:
        rivals = against if isinstance(against, list | tuple) else [against]
        flags["against"] = [",".join(option_values(rival)) for rival in rivals]
    return flags


def _fields(settings: Mapping[str, object]) -> dict[str, object]:
    return {
        camel(name): json.dumps(value, default=plain) if isinstance(value, bool | dict | list | None) else value
        for name, value in settings.items()
    }


def questions_frame(run: Path) -> pd.DataFrame:
    """The questions that have got an answer, which that of the last close never does."""
    records = run_command(["decisions", str(run)], {})["decisions"] if (run / "decisions.jsonl").exists() else []
    frame = pd.DataFrame([_question(record) for record in records if "answer" in record], columns=_COLUMNS)
    return frame.assign(time=pd.to_datetime(frame["time"], utc=True, format="ISO8601"))


def _question(record: dict[str, Any]) -> dict[str, object]:
    requests = record["requests"]
    is_priced = not any(each.get("isPriceUnknown") for each in requests)
    return {
        **{name: record[name] for name in ("time", "agent", "adviser", "answer")},
        "facts": record["snapshot"],
        "error": record["failure"] and record["failure"]["message"],
        "orders": [call["input"] for call in record["calls"] if call["result"]["status"] == "sent"],
        "fills": len(record["fills"]),
        "tokens": sum(each["tokens"] for each in requests),
        "cost_usd": sum(each["costMicroUsd"] for each in requests) / 1e6 if is_priced else float("nan"),
    }
