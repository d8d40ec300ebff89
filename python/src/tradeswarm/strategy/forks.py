"""Serves one backtest after another, each in a fresh copy of this process. It never imports the strategy itself."""

import gc
import os
import select
import signal
import sys
import threading

from .pipe import GRACE_SECONDS, MARK
from .process import serve


def serve_runs(path: str) -> None:
    """Return only in a copy, which then ends as any Python program does."""
    # A collection would touch every object, and so make the system copy its page.
    gc.freeze()
    while _is_asked():
        sys.stdout.flush()
        closed_reader, closed_writer = os.pipe()
        copy = os.fork()
        if copy == 0:
            os.close(closed_reader)
            _serve_run(path, closed_writer)
            return
        os.close(closed_writer)
        _, status = os.waitpid(copy, 0)
        was_closed = _has_data(closed_reader, timeout_ms=0)
        os.close(closed_reader)
        if not was_closed:
            _end_like(status)
        try:
            os.write(1, MARK + b'{"isReady":true}\n')
        except BrokenPipeError:
            break
    os._exit(0)


def _serve_run(path: str, closed_writer: int) -> None:
    if not serve(path):
        return
    os.write(closed_writer, b".")
    # A thread of the strategy's must not hold up the next run.
    timer = threading.Timer(GRACE_SECONDS, os._exit, [1])
    timer.daemon = True
    timer.start()


def _is_asked() -> bool:
    """Wait for a request and leave it unread. False once the engine has closed the pipe."""
    return _has_data(0, timeout_ms=None)


def _has_data(file: int, timeout_ms: int | None) -> bool:
    poll = select.poll()
    poll.register(file, select.POLLIN)
    return any(events & select.POLLIN for _, events in poll.poll(timeout_ms))


def _end_like(status: int) -> None:
    """The engine watches this process, and reports its end as the strategy's."""
    code = os.waitstatus_to_exitcode(status)
    if code < 0:
        if -code != signal.SIGKILL:
            signal.signal(-code, signal.SIG_DFL)
        os.kill(os.getpid(), -code)
    os._exit(code)
