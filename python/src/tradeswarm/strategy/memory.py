"""Ends a strategy's process before it takes the machine's memory from the desk."""

import os
import sys
import threading
import time

EXIT_CODE = 86
"""The engine names the cause by it, in src/loading/python/python-process.ts."""
_LOOK_SECONDS = 0.1


def limit_memory() -> None:
    """A limit on the address space would also fail libraries that reserve much and use little, so a thread looks."""
    bytes_max = int(os.environ.get("TRADESWARM_PYTHON_BYTES_MAX", "0"))
    if bytes_max > 0 and sys.platform != "win32":
        threading.Thread(target=_watch, args=[bytes_max], daemon=True).start()


def _watch(bytes_max: int) -> None:
    while _resident_bytes() <= bytes_max:
        time.sleep(_LOOK_SECONDS)
    os._exit(EXIT_CODE)


def _resident_bytes() -> int:
    if sys.platform != "linux":
        import resource

        # This is the peak, which macOS counts in bytes.
        return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss
    # Not by `open`, which the look-ahead check replaces.
    file = os.open("/proc/self/statm", os.O_RDONLY)
    try:
        return int(os.read(file, 200).split()[1]) * os.sysconf("SC_PAGE_SIZE")
    finally:
        os.close(file)
