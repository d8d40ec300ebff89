"""Keeps one engine for all calls of this Python. The engine's side is src/cli/notebook/."""

import atexit
import io
import json
import os
import subprocess
import sys
import threading
import weakref
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

from .engine import engine_command, engine_environment
from .strategy.pipe import MARK

_MARK = MARK.decode()
_ENDING_SECONDS = 2
_PACKAGE_FOLDERS = ("site-packages", "dist-packages")


@dataclass(frozen=True)
class _Setup:
    """All that an engine takes in when it starts. Once any of it differs, a fresh command could give another result."""

    command: list[str]
    env: dict[str, str]
    changed_ns: list[int]
    """When the engine was last built or installed, and when pip has last changed this Python's packages."""


class KeptEngine:
    """A process that runs one command after another. It ends when its stdin closes, and so with this Python."""

    def __init__(self, setup: _Setup) -> None:
        self.setup = setup
        self.code: int | None = None
        """The exit code of the last command, or None while that is running."""
        self.output = ""
        """What that command has written to stdout."""
        self.is_usable = True
        self._early_lines: list[str] = []
        self._process = subprocess.Popen(
            [*setup.command, "--for-notebook"],
            bufsize=0,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            env=setup.env,
            # In a group of its own, an idle engine is spared the Ctrl-C that stops another cell.
            start_new_session=True,
            creationflags=getattr(subprocess, "CREATE_NEW_PROCESS_GROUP", 0),
        )
        assert self._process.stdin is not None
        assert self._process.stdout is not None
        self._requests = self._process.stdin
        self._messages = io.TextIOWrapper(self._process.stdout, "utf-8", "replace")
        _engines.add(self)

    def begin(self, args: Sequence[str]) -> bool:
        """Hand over a command. Return False if the process has ended before it took that up."""
        self.code = None
        self.send({"args": args, "folder": str(Path.cwd())})
        for line in self._messages:
            if _MARK in line:
                return True
            self._early_lines.append(line)
        return False

    def send(self, request: Mapping[str, object]) -> None:
        unsent = memoryview(f"{json.dumps(request)}\n".encode())
        # An engine that has ended meanwhile says why in its next lines.
        with suppress(OSError):
            while unsent:
                unsent = unsent[self._requests.write(unsent) :]

    def lines(self) -> Iterator[str]:
        """What the command writes to stderr. After the last line, `code` and `output` are set."""
        yield from self._early_lines
        self._early_lines.clear()
        for line in self._messages:
            text, mark, news = line.partition(_MARK)
            if text:
                yield text
            if mark:
                ending = json.loads(news)
                self.output, self.is_usable, self.code = ending["output"], not ending["isLast"], ending["code"]
                return
        self.is_usable = False
        # Without its output, even a process that ends with 0 has failed.
        self.code = self._process.wait() or 1

    def end(self) -> None:
        """Let an idle process end by itself, and kill one that is in the middle of a command."""
        self.is_usable = False
        self._requests.close()
        if self.code is not None:
            with suppress(subprocess.TimeoutExpired):
                self._process.wait(_ENDING_SECONDS)
        self._process.kill()
        self._process.wait()
        self._messages.close()

    def disown(self) -> None:
        """In a fork of this Python, whose copy of the pipe would keep the engine alive."""
        self._requests.close()
        self._process.returncode = 0


_engines: weakref.WeakSet[KeptEngine] = weakref.WeakSet()
_idle: KeptEngine | None = None
_lock = threading.Lock()


@contextmanager
def borrowed_engine(args: Sequence[str]) -> Iterator[KeptEngine]:
    """An engine that has begun this command. Threads that call at the same time get one each, and one is kept."""
    setup = _present_setup()
    engine = _swap_idle(None)
    try:
        if engine is not None and not (engine.setup == setup and engine.begin(args)):
            engine.end()
            engine = None
        if engine is None:
            engine = KeptEngine(setup)
            engine.begin(args)
        yield engine
    finally:
        if engine is not None and engine.code is not None and engine.is_usable:
            engine = _swap_idle(engine)
        if engine is not None:
            engine.end()


@atexit.register
def end_kept_engine() -> None:
    if (engine := _swap_idle(None)) is not None:
        engine.end()


def _swap_idle(engine: KeptEngine | None) -> KeptEngine | None:
    global _idle
    with _lock:
        earlier, _idle = _idle, engine
    return earlier


def _present_setup() -> _Setup:
    command = engine_command()
    # A pickled class needs this very Python.
    env = {**engine_environment(), "TRADESWARM_PYTHON": sys.executable, "TRADESWARM_LOG": "text", "NO_COLOR": "1"}
    # Jupyter sets FORCE_COLOR, and Node warns if it meets both.
    env.pop("FORCE_COLOR", None)
    # It changes with each test of a user's suite, and each would get a new engine.
    env.pop("PYTEST_CURRENT_TEST", None)
    node, launcher = map(Path, command)
    build = [node, launcher, launcher.parents[1] / "package.json", launcher.parents[1] / "dist" / "sources.json"]
    packages = [Path(folder) for folder in sys.path if Path(folder).name in _PACKAGE_FOLDERS]
    return _Setup(command, env, [_changed_ns(path) for path in (*build, *packages)])


def _changed_ns(path: Path) -> int:
    """An installer may give a file an old time of modification, and on Windows the other time is that of creation."""
    try:
        stats = path.stat()
    except OSError:
        return 0
    return max(stats.st_mtime_ns, stats.st_ctime_ns)


def _forget_engines() -> None:
    global _idle, _lock
    for engine in _engines:
        engine.disown()
    _idle = None
    _lock = threading.Lock()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_forget_engines)
