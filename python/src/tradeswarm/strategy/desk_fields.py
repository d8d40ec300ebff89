"""The fields that a strategy sets for its desk: `desk = {...}`, in its class or at the top of its file."""

import json
from typing import Any

from .colleagues import Desk
from .link import Link


class DeskWithFields(dict[str, Any], Desk):
    """`self.desk` of a class whose own `desk` would hide the calls of that name."""

    def __init__(self, fields: dict[str, Any], link: Link) -> None:
        dict.__init__(self, fields)
        Desk.__init__(self, link)


def declared_desk(kind: type, of_file: object) -> dict[str, object]:
    """What the engine is told. It refuses what JSON cannot hold."""
    found = [each for each in (getattr(kind, "desk", None), of_file) if isinstance(each, dict)]
    if not found:
        return {}
    if len(found) > 1 and found[0] != found[1]:
        raise TypeError(f"desk: expected it in the class {kind.__name__} or at the top of the file, found both")
    try:
        return {"desk": json.loads(json.dumps(found[0], default=repr), parse_constant=str)}
    except (TypeError, ValueError) as error:
        raise TypeError(f"desk: expected plain data: {error}") from None
