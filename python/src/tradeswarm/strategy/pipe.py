"""Lines of JSON to and from the engine, whose side is src/agents/strategy/remote/."""

import json
import os
import re
import select
import sys
import threading
import time
from collections.abc import Mapping
from functools import cache
from typing import Any

_MARK = b"\0tradeswarm\0"
_GRACE_SECONDS = 1


class Pipe:
    """Takes over the standard streams. What the strategy prints travels between the replies, and so keeps its order."""

    def __init__(self) -> None:
        self._requests = os.fdopen(os.dup(0), "rb")
        self._replies = os.fdopen(os.dup(1), "wb")
        os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
        os.dup2(1, 2)
        self._printed = os.fdopen(1, "w", 1, "utf-8", "backslashreplace", closefd=False)
        sys.stdout = sys.stderr = self._printed
        self._encode = json.JSONEncoder(allow_nan=False, default=plain, separators=(",", ":")).encode
        self._owner = (os.getpid(), threading.get_ident())
        if hasattr(select, "poll"):
            threading.Thread(target=self._end_with_pipe, daemon=True).start()

    @property
    def is_mine(self) -> bool:
        """False in the threads and forks that a strategy starts."""
        return self._owner == (os.getpid(), threading.get_ident())

    def receive(self) -> Any:
        """Return the next request, or None once the engine has closed the pipe."""
        line = self._requests.readline()
        return json.loads(line.decode()) if line.endswith(b"\n") else None

    def send(self, reply: Mapping[str, object]) -> None:
        line = self._encode(reply).encode()
        self._printed.flush()
        self._replies.write(_MARK + line + b"\n")
        self._replies.flush()

    def ask(self, reply: Mapping[str, object]) -> Any:
        self.send(reply)
        result = self.receive()
        if result is None:
            raise SystemExit
        if "refusal" in result:
            place, separator, found = result["refusal"].partition("expected")
            raise ValueError(_snake(place) + separator + found if separator else place)
        return result.get("value")

    def _end_with_pipe(self) -> None:
        """A handler that never returns would otherwise outlive the engine."""
        poll = select.poll()
        poll.register(self._requests, select.POLLHUP)
        poll.poll()
        time.sleep(_GRACE_SECONDS)
        os._exit(1)


def plain(value: Any) -> object:
    """Turn NumPy's scalars into Python's."""
    if getattr(value, "shape", None) == ():
        return value.item()
    raise TypeError(f"expected a number, a string, a list or a dict, found {type(value).__name__}")


def fields(**given: object) -> dict[str, object]:
    """Name options as the engine does, at every depth, and leave out those that are None."""
    return {camel(name): _renamed(value) for name, value in given.items() if value is not None}


def _renamed(value: object) -> object:
    if isinstance(value, Mapping):
        return fields(**{str(name): part for name, part in value.items()})
    if isinstance(value, list | tuple):
        return [_renamed(part) for part in value]
    return value


@cache
def camel(name: str) -> str:
    return re.sub(r"_([a-z])", lambda match: match[1].upper(), name)


def _snake(text: str) -> str:
    return re.sub(r"(?<=[a-z])[A-Z](?=[a-z])", lambda match: "_" + match[0].lower(), text)
