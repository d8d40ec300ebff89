"""Serves one backtest after another, each in a fresh copy of this process. It never imports a strategy itself.

Before each run the engine sends an order, a line of JSON with the strategy's `path`, the working `folder`, and the
`libraries` to import ahead. An order without a path only names libraries, for a run that is yet to come.
The engine's side is src/loading/python/spare-python.ts.
"""

import importlib
import json
import os
import select
import signal
import sys
import threading
from contextlib import suppress
from pathlib import Path
from typing import Any

from .libraries import Libraries
from .pipe import GRACE_SECONDS, MARK
from .process import serve

_WAKE_BYTE = b"\xff"
_LAST_BYTE = b"\xfe"
_LOOK_SECONDS = 0.02
"""See src/loading/python/pipe-channel.ts."""
_REPORT_BYTES_MAX = 4096
"""A pipe takes this much without a reader."""


def serve_runs() -> None:
    """Return only in a copy, which then ends as any Python program does."""
    libraries = Libraries()
    learned: list[str] = []
    while (order := _next_order()) is not None:
        if not order:
            _say_ready()
            continue
        libraries.import_ahead([*order["libraries"], *learned])
        if "path" not in order:
            continue
        sys.stdout.flush()
        closed_reader, closed_writer = os.pipe()
        copy = os.fork()
        if copy == 0:
            os.close(closed_reader)
            if _serve_run(order, libraries):
                _report_closing(closed_writer, libraries.imported_by_run())
            return
        os.close(closed_writer)
        status = _wake_engine_until_end(copy)
        report = os.read(closed_reader, _REPORT_BYTES_MAX) if _has_data(closed_reader) else b""
        os.close(closed_reader)
        if not report:
            _end_like(status)
        learned = report.decode().split()
        _say_ready()
    os._exit(0)


def serve_one_run() -> None:
    """For systems without a safe fork."""
    libraries = Libraries()
    while (order := _next_order()) is not None:
        if "path" in order:
            _serve_run(order, libraries)
            return
        libraries.import_ahead(order["libraries"])
        # Windows cannot remove a folder while a process is in it.
        os.chdir(Path.cwd().anchor)


def _serve_run(order: Any, libraries: Libraries) -> bool:
    # By name, since the folder may have been removed and made anew.
    os.chdir(order["folder"])
    # The folders of `sys.path` may have got new files since the last run.
    importlib.invalidate_caches()
    libraries.prepare_run(Path(order["path"]))
    return serve(order["path"])


def _wake_engine_until_end(copy: int) -> int:
    """The engine's read has no time limit, so a byte ends it now and then. Return the status of the copy."""
    # Windows has neither.
    import fcntl
    import termios

    # Only now, because the copy would inherit the mask. An end before this line is found by the first `waitpid`.
    mask = signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGCHLD])
    while (ending := os.waitpid(copy, os.WNOHANG))[0] == 0:
        # While anything is unread, the engine is not waiting, and the pipe must not fill.
        if not any(fcntl.ioctl(1, termios.FIONREAD, bytes(4))):
            _tell_engine(_WAKE_BYTE)
        signal.sigtimedwait([signal.SIGCHLD], _LOOK_SECONDS)
    signal.pthread_sigmask(signal.SIG_SETMASK, mask)
    _tell_engine(_LAST_BYTE)
    return ending[1]


def _report_closing(closed_writer: int, imported: list[str]) -> None:
    """Tell the parent that the run has ended well, and what to import ahead of the next one."""
    os.write(closed_writer, " ".join(["", *imported, ""]).encode()[:_REPORT_BYTES_MAX])
    # A thread of the strategy's must not hold up the next run.
    timer = threading.Timer(GRACE_SECONDS, os._exit, [1])
    timer.daemon = True
    timer.start()


def _say_ready() -> None:
    """After each run, and as the answer to an empty order."""
    _tell_engine(MARK + b'{"isReady":true}\n')


def _tell_engine(text: bytes) -> None:
    with suppress(BrokenPipeError):
        os.write(1, text)


def _next_order() -> Any:
    """None once the engine has closed the pipe. It reads single bytes, because what follows is for the run."""
    line = bytearray()
    while not line.endswith(b"\n"):
        byte = os.read(0, 1)
        if not byte:
            return None
        line += byte
    return json.loads(line)


def _has_data(file: int) -> bool:
    poll = select.poll()
    poll.register(file, select.POLLIN)
    return any(events & select.POLLIN for _, events in poll.poll(0))


def _end_like(status: int) -> None:
    """The engine watches this process, and reports its end as the strategy's."""
    code = os.waitstatus_to_exitcode(status)
    if code < 0:
        if -code != signal.SIGKILL:
            signal.signal(-code, signal.SIG_DFL)
        os.kill(os.getpid(), -code)
    os._exit(code)
