"""The content of messages and notes. It travels as a text of JSON, in which whole numbers may have any size."""

import json
import math
from decimal import Decimal
from typing import Any

from .pipe import plain

_BIGINT = "$bigint"
"""The engine writes a whole number that its floats cannot hold as an object with this one key."""
_WHOLE_MAX = 2**53
_BYTES_MAX = 65_536
_DEPTH_MAX = 59


def content_text(content: object, path: str) -> str:
    """Name the first part that cannot travel."""
    exact = _exact(content, path, 0)
    size = len(json.dumps(exact, ensure_ascii=False, separators=(",", ":")).encode(errors="backslashreplace"))
    if size > _BYTES_MAX:
        raise ValueError(f"{path}: expected at most {_BYTES_MAX} bytes of JSON, found {size}")
    return json.dumps(exact, separators=(",", ":"))


def content_of(text: str) -> Any:
    return json.loads(text, object_hook=_revived)


def _exact(value: object, path: str, depth: int) -> object:
    if value is None or isinstance(value, str):
        return value
    if isinstance(value, float):
        if not math.isfinite(value):
            raise ValueError(f"{path}: expected a finite number, found {value}")
        return value
    if isinstance(value, int):
        return value if abs(value) <= _WHOLE_MAX else {_BIGINT: str(Decimal(value))}
    if getattr(value, "shape", None) == () and not hasattr(item := plain(value), "shape"):
        return _exact(item, path, depth)
    if not isinstance(value, dict | list | tuple):
        hint = "; call its tolist()" if hasattr(value, "tolist") else ""
        raise TypeError(f"{path}: expected JSON, found {type(value).__name__}{hint}")
    if depth == _DEPTH_MAX:
        raise ValueError(f"{path}: expected at most {_DEPTH_MAX} levels of lists and dicts, found more")
    if not isinstance(value, dict):
        return [_exact(part, f"{path}[{at}]", depth + 1) for at, part in enumerate(value)]
    for key in value:
        if not isinstance(key, str) or key == _BIGINT:
            raise TypeError(f"{path}: expected strings other than {_BIGINT} as keys, found {key!r}")
    return {key: _exact(part, f"{path}.{key}", depth + 1) for key, part in value.items()}


def _revived(members: dict[str, Any]) -> object:
    # `int` alone refuses a text of more than 4,300 digits.
    return int(Decimal(members[_BIGINT])) if _BIGINT in members else members
