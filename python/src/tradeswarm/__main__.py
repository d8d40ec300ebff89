"""The `tradeswarm` command, which is also `python -m tradeswarm`."""

import os
import signal
import subprocess
import sys

from .engine import EngineNotFoundError, engine_command, engine_environment

_EXIT_USAGE = 2


def main() -> int:
    try:
        command = [*engine_command(), *sys.argv[1:]]
    except EngineNotFoundError as error:
        print(f"error: {error}", file=sys.stderr)
        return _EXIT_USAGE
    if os.name == "posix":
        # The engine takes over this process, with its signals and its exit code.
        os.execve(command[0], command, engine_environment())
    # Windows sends Ctrl-C to the engine too, which needs time to stop a desk.
    signal.signal(signal.SIGINT, lambda *_: None)
    return subprocess.call(command, env=engine_environment())


if __name__ == "__main__":
    sys.exit(main())
