"""Imports the large libraries of a strategy ahead of its runs, so that all copies of a process share one import."""

import atexit
import gc
import importlib
import sys
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

_SHARED = ("numpy.", "pandas.", "scipy.", "talib.", "cloudpickle.", "tradeswarm.tables.", "tradeswarm.look_ahead.")
"""These and their submodules are known to outlast a fork. Others, such as torch, may not."""


class Libraries:
    def __init__(self) -> None:
        self._at_start = set(sys.modules)
        self._tried: set[str] = set()
        self._modules = dict(sys.modules)
        # As part of a frozen cycle, this object and its modules are never freed.
        self._cycle = self
        # This is the first to be registered, and so the last to be called.
        atexit.register(self._spare_from_cleanup)
        gc.freeze()

    def import_ahead(self, names: Iterable[str]) -> None:
        """Names of other packages are left to the strategy. So is an import that fails, which it then reports."""
        # An import makes no garbage that is worth the search.
        gc.disable()
        for name in names:
            if _is_shared(name) and name not in self._tried:
                self._tried.add(name)
                with suppress(Exception):
                    importlib.import_module(name)
        self._modules = dict(sys.modules)
        # A collection would touch every object, and so make the system copy its page.
        gc.freeze()
        gc.enable()

    def prepare_run(self, strategy: Path) -> None:
        """In a copy: undo what a process that has imported nothing would not have."""
        if (chance := sys.modules.get("numpy.random")) is not None:
            # The same numbers in each copy would hide a strategy's chance from the checks.
            chance.seed()
        # A module beside the strategy comes before a library of its name.
        with suppress(OSError):
            for file in strategy.parent.iterdir():
                if file.stem in self._modules and file.stem not in self._at_start and _is_module(file):
                    for name in [name for name in sys.modules if name.partition(".")[0] == file.stem]:
                        del sys.modules[name]

    def imported_by_run(self) -> list[str]:
        """In a copy: the libraries that it has had to import itself, for example through another package."""
        names = [name for name in list(sys.modules) if name not in self._modules and _is_shared(name)]
        # The inner modules of a library come with its outer ones.
        return [name for name in names if name.removeprefix("tradeswarm.").count(".") < 2 and "._" not in name]

    def _spare_from_cleanup(self) -> None:
        """To take pandas apart at the exit would take longer than a short run. The strategy's own objects still end."""
        for name in self._modules.keys() - self._at_start:
            if name.partition(".")[0] not in sys.stdlib_module_names:
                sys.modules.pop(name, None)


def _is_shared(name: str) -> bool:
    return f"{name}.".startswith(_SHARED)


def _is_module(file: Path) -> bool:
    return file.suffix == ".py" or (file / "__init__.py").is_file()
