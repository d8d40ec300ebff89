"""Keeps a strategy's state to what comes back unchanged after a restart."""

import marshal
import math
from typing import Any

from .pipe import plain

_WHOLE_MAX = 2**53


def check_json(value: object, path: str) -> None:
    """Name the first part that JSON, or the engine's floats, would change without a word."""
    if value is None or isinstance(value, str):
        return
    if isinstance(value, dict):
        for key, part in value.items():
            if not isinstance(key, str):
                raise TypeError(f"{path}: expected strings as keys, found {key!r}")
            check_json(part, f"{path}.{key}")
    elif isinstance(value, list | tuple):
        for at, part in enumerate(value):
            check_json(part, f"{path}[{at}]")
    elif isinstance(value, float):
        if not math.isfinite(value):
            raise ValueError(f"{path}: expected a finite number, found {value}")
    elif isinstance(value, int):
        if abs(value) > _WHOLE_MAX:
            raise ValueError(f"{path}: expected a whole number up to 2**53, found {value}")
    elif getattr(value, "shape", None) == ():
        check_json(plain(value), path)
    else:
        raise TypeError(f"{path}: expected JSON, found {type(value).__name__}")


def bytes_of(state: Any) -> bytes | None:
    """Equal bytes mean equal types, values and order. None for a state with other types than the built-in ones."""
    try:
        # Later versions depend on how often an object is referred to.
        return marshal.dumps(state, 2)
    except ValueError:
        return None


def restored(present: Any, saved: Any, seen: set[int]) -> Any:
    """Work in place, because a strategy may hold on to parts of its state."""
    if id(present) in seen:
        return saved
    seen.add(id(present))
    if isinstance(present, dict) and isinstance(saved, dict):
        parts = {key: restored(present.get(key), part, seen) for key, part in saved.items()}
        present.clear()
        present.update(parts)
    elif isinstance(present, list) and isinstance(saved, list):
        present[:] = [restored(*pair, seen) for pair in zip(present, saved, strict=False)] + saved[len(present) :]
    else:
        return saved
    return present
