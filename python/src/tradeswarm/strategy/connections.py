"""Tells the engine whenever this process opens a connection, because each rerun of it might then cost money."""

import sys
from typing import Any

from .pipe import Pipe


def tell_of_connections(pipe: Pipe) -> None:
    def on_event(event: str, arguments: tuple[Any, ...]) -> None:
        # The address of a Unix socket is a path. Those serve `multiprocessing`.
        if event == "socket.connect" and isinstance(address := arguments[1], tuple):
            pipe.tell_of_connection(f"{address[0]}:{address[1]}")

    sys.addaudithook(on_event)
