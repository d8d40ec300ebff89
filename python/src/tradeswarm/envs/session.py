"""The engine's process, which plays all episodes of one environment."""

import contextlib
import json
import os
import re
import subprocess
import warnings
import weakref
from collections.abc import Mapping, Sequence
from datetime import date, timedelta
from pathlib import Path
from typing import Any, TypedDict

import numpy as np
from gymnasium import spaces
from numpy.typing import NDArray

from tradeswarm.command import duration_text, option_values
from tradeswarm.engine import EngineError, engine_command, engine_environment
from tradeswarm.storage import inputs_folder

Observation = NDArray[np.float32]
# For one episode: its learners' actions, a seed that starts it anew, or None to leave it as it is.
Move = list[Any] | int | None

_VERSION = 1
_TRAINING_SEEDS = 2**31
_CLOSE_SECONDS = 5
_PERIOD = {"start": "from", "end": "to"}


class Step(TypedDict):
    observation: list[float]
    reward: float
    terminated: bool
    truncated: bool
    info: dict[str, Any]


class Learner:
    """The spaces of one learner, and what the file of its policy must hold as metadata."""

    def __init__(self, described: dict[str, Any]) -> None:
        actions, bound = described["actions"], described["bound"]
        self.name: str = described["name"]
        self.observation_names: list[str] = described["observations"]
        self.action_names: list[str] = actions["names"]
        self.policy_metadata: dict[str, str] = described["metadata"]
        self.observation_space = spaces.Box(-bound, bound, (len(self.observation_names),))
        self.action_space: spaces.Space[Any] = (
            spaces.Discrete(len(self.action_names))
            if actions["kind"] == "discrete"
            else spaces.Box(actions["low"], actions["high"], (len(self.action_names),))
        )


class Session:
    """Sends a line of JSON and reads one. The process ends when its input is closed, also if Python dies."""

    def __init__(self, settings: Mapping[str, Any]) -> None:
        if _holds_table(settings):
            settings = _with_stored_tables(settings)
        self._settings = {_PERIOD.get(name, name): value for name, value in in_camel_case(settings).items()}
        self._is_waiting = False
        described = self._open()
        self.learners = [Learner(each) for each in described["learners"]]
        for text in described["warnings"]:
            warnings.warn(text, stacklevel=3)

    def reset(self, moves: Sequence[Move]) -> list[list[Step]]:
        if self._is_waiting:
            self.close()
            self._is_waiting = False
            self._open()
        return self.step(moves)

    def step(self, moves: Sequence[Move]) -> list[list[Step]]:
        """Return the steps by episode and learner. A learner that had finished before has None."""
        steps: list[list[Step]] = self._call({"call": "step", "moves": moves})
        return steps

    def record(self, episode: int, runs: str | Path) -> Path:
        return Path(self._call({"call": "record", "episode": episode, "runs": Path(runs).absolute()}))

    def close(self) -> None:
        self._end()

    def _open(self) -> Any:
        # In a session of its own, the engine is spared the Ctrl-C that stops a notebook's cell.
        self._process = subprocess.Popen(
            [*engine_command(), "policy", "serve"],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            env=engine_environment(),
            start_new_session=True,
        )
        self._end = weakref.finalize(self, _end, self._process)
        try:
            return self._call({"call": "open", "version": _VERSION, "settings": self._settings})
        except BaseException:
            self.close()
            raise

    def _call(self, request: dict[str, Any]) -> Any:
        requests, replies = self._process.stdin, self._process.stdout
        if requests is None or replies is None or requests.closed:
            raise EngineError("the environment is closed")
        if self._is_waiting:
            raise EngineError("the last call was interrupted: call reset")
        line = _line_of(request)
        self._is_waiting = True
        with contextlib.suppress(BrokenPipeError):
            requests.write(line)
            requests.flush()
        line = replies.readline()
        if not line.endswith(b"\n"):
            raise EngineError(f"the engine has ended with exit code {self._process.wait()}; reset starts it again")
        reply = _DECODER.decode(line.decode())
        self._is_waiting = False
        if "error" in reply:
            raise EngineError(reply["error"])
        return reply["result"]


def episode_seed(random: np.random.Generator, options: Mapping[str, Any] | None, offset: int = 0) -> int:
    """Draw a training episode, or name the test episode that `options` asks for."""
    test = (options or {}).get("test_episode")
    if test is None:
        return int(random.integers(_TRAINING_SEEDS))
    if not isinstance(test, int | np.integer) or test < 0:
        raise ValueError(f"test_episode: expected a whole number from 0, found {test!r}")
    return _TRAINING_SEEDS + int(test) + offset


def observation_of(step: Step) -> Observation:
    return np.array(step["observation"], np.float32)


def in_camel_case(settings: Mapping[str, Any]) -> dict[str, Any]:
    """Rename `warm_up` to `warmUp` and `from_` to `from`, and leave out what is None."""
    return {
        re.sub("_(.?)", lambda found: found[1].upper(), name): value
        for name, value in settings.items()
        if value is not None
    }


def _with_stored_tables(settings: Mapping[str, Any]) -> dict[str, Any]:
    # pandas is optional.
    from tradeswarm.frames import with_files

    tables = {name: value for name, value in settings.items() if name != "series" and _holds_table(value)}
    delays = option_values(settings.get("extra_delay")) or None
    return {**settings, **with_files({**tables, "extra_delay": delays}, inputs_folder())}


def _holds_table(value: Any) -> bool:
    if isinstance(value, Mapping | list | tuple):
        return any(map(_holds_table, value.values() if isinstance(value, Mapping) else value))
    # A Series that only counts its rows is a list, of symbols for example.
    return hasattr(value, "columns") or (hasattr(value, "iloc") and value.index.dtype.kind != "i")


def _plain(value: Any) -> Any:
    if isinstance(value, os.PathLike):
        return os.fspath(value)
    if isinstance(value, date):
        return value.isoformat()
    if isinstance(value, timedelta):
        return duration_text(value)
    if hasattr(value, "tolist"):
        return value.tolist()
    raise TypeError(f"expected numbers, text or paths, found {type(value).__name__}")


_ENCODER = json.JSONEncoder(default=_plain, allow_nan=False)
# Gymnasium batches infos in the type of the first, so a whole 0 would cut off the decimals of the others.
_DECODER = json.JSONDecoder(parse_int=float)


def _line_of(request: dict[str, Any]) -> bytes:
    try:
        text = _ENCODER.encode(request)
    except ValueError:
        # JSON has no NaN. As text it reaches the engine, which names its place.
        text = json.dumps(json.loads(json.dumps(request, default=_plain), parse_constant=str))
    return f"{text}\n".encode()


def _end(process: subprocess.Popen[bytes]) -> None:
    try:
        process.communicate(timeout=_CLOSE_SECONDS)
    except subprocess.TimeoutExpired:
        process.kill()
        process.communicate()
