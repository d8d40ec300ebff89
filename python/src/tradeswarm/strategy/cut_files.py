"""Lets the look-ahead check hide the future in the tables that a strategy opens."""

import base64
import builtins
import io
import os
import sys
import tempfile
from pathlib import Path
from typing import Any

from .pipe import Pipe

_SYSTEM = ("/proc", "/sys", "/dev", "/etc", "/usr/share", f"{sys.prefix}/share", str(Path(os.__file__).parent))


def cut_files(pipe: Pipe) -> None:
    """From now on `open`, and with it pandas, NumPy and pathlib, gets files as the engine hands them over."""
    plain_open = builtins.open

    def cutting_open(file: Any, mode: str = "r", *more: Any, **options: Any) -> Any:
        if isinstance(file, str | bytes | os.PathLike) and set(mode) <= set("rbt") and pipe.is_mine:
            path = Path(os.fsdecode(file)).absolute()
            past = pipe.ask({"read": str(path)}) if is_data(path) else None
            if past is not None:
                with tempfile.TemporaryFile() as copy:
                    copy.write(base64.b64decode(past))
                    copy.seek(0)
                    file = os.dup(copy.fileno())
        return plain_open(file, mode, *more, **options)

    builtins.open = io.open = cutting_open


def is_library(path: Path) -> bool:
    return bool({"site-packages", "dist-packages"} & set(path.parts)) or any(map(path.is_relative_to, _SYSTEM))


def is_data(path: Path) -> bool:
    return path.suffix != ".py" and not is_library(path) and path.is_file()
