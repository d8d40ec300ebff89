"""Finds a Freqtrade strategy among the names of a file."""

import logging
from pathlib import Path
from types import ModuleType

from ..strategy.base import Strategy
from .interface import IStrategy


def freqtrade_strategy_in(module: ModuleType, path: Path, source: Path) -> type[Strategy] | None:
    """Freqtrade is told the class by name. Here it is the one that is named like the file, or else the last heir."""
    found = {each for each in vars(module).values() if isinstance(each, type) and IStrategy in each.__mro__[1:]}
    own = {each for each in found if each.__module__ == module.__name__} or found
    if not own:
        return None
    leaves = [each for each in own if not any(each in other.__mro__[1:] for other in own)]
    chosen = [each for each in own if each.__name__ == path.stem] or leaves
    if len(chosen) > 1:
        names = sorted(each.__name__ for each in chosen)
        expected = f"expected one class that derives from IStrategy, or one named {path.stem}"
        raise TypeError(f"{expected}, found {' and '.join(names)}. {_way_to_run(names[0], path)}")
    from .table import table_of

    _show_logs_of(chosen[0])
    is_named = chosen[0].__name__ == path.stem
    others = sorted(each.__name__ for each in (leaves if is_named else own) if each is not chosen[0])
    why = "it is named like the file" if is_named else "it is the last heir"
    choice = f"it runs because {why}, and {', '.join(others)} does not"
    table = table_of(chosen[0], source, f"{choice}. {_way_to_run(others[0], path)}" if others else "")
    if table._is_table:
        return table
    from .bot import bot_of

    return bot_of(table)


def _way_to_run(name: str, path: Path) -> str:
    return f"To run {name}, give a file {name}.py with the one line: from {path.stem} import {name}"


class _Printer(logging.Handler):
    """It prints, so that a check which silences `print` silences the log too."""

    def emit(self, record: logging.LogRecord) -> None:
        print(self.format(record))


def _show_logs_of(kind: type[IStrategy]) -> None:
    """Freqtrade shows what a strategy logs as info, and Python by default does not."""
    for owner in kind.__mro__[: kind.__mro__.index(IStrategy)]:
        logger = logging.getLogger(owner.__module__)
        if not logger.hasHandlers():
            logger.addHandler(_Printer())
            logger.setLevel(logger.level or logging.INFO)
