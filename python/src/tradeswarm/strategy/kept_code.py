"""Imports the copy that a run or a desk has kept of a strategy, as if it lay where the originals do."""

import importlib.util
import os
import sys
from collections.abc import Sequence
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from pathlib import Path
from types import CodeType, ModuleType

_NOT_THE_USERS = (sys.prefix, sys.base_prefix, str(Path(__file__).parents[1]))


class KeptCode:
    """A finder for `sys.meta_path`. It also serves imports that come long after the start."""

    def __init__(self, original: Path, copy: Path, folder: Path) -> None:
        """Take the strategy's two paths. The other files in the folder lie to the copy as theirs do to the original."""
        self._original = original
        self._copy = copy
        self._folder = folder

    def install(self) -> None:
        sys.meta_path.insert(sys.meta_path.index(PathFinder), self)

    def find_spec(self, name: str, path: Sequence[str] | None, target: ModuleType | None = None) -> ModuleSpec | None:
        present = PathFinder.find_spec(name, path, target)
        places = [Path(folder).absolute() / name.rpartition(".")[2] for folder in path or sys.path]
        for place in places:
            for file in (place / "__init__.py", Path(f"{place}.py")):
                copy = self._copy_of(file)
                if copy is not None:
                    return importlib.util.spec_from_file_location(name, file, loader=_Loader(name, file, copy))
            if present is not None and present.origin is not None and _is_at(Path(present.origin), place):
                self._warn_if_local(Path(present.origin))
                return present
        if present is not None:
            return present
        # A package without `__init__.py`, whose folder is gone.
        folders = [str(place) for place in places if self._copy_of(place) is not None]
        if not folders:
            return None
        spec = ModuleSpec(name, None, is_package=True)
        spec.submodule_search_locations = folders
        return spec

    def _copy_of(self, file: Path) -> Path | None:
        """Return the copy of a file or folder, if there is one. A strategy may have resolved the links in its path."""
        folder = self._original.parent
        for start in (folder, folder.resolve()):
            if start.drive != file.drive:
                continue
            copy = Path(os.path.normpath(self._copy.parent / os.path.relpath(file, start)))
            if copy.is_relative_to(self._folder) and copy.exists():
                return copy
        return None

    def _warn_if_local(self, file: Path) -> None:
        is_installed = bool({"site-packages", "dist-packages"} & set(file.parts))
        is_pythons = any(file.is_relative_to(folder) for folder in _NOT_THE_USERS)
        if file.suffix == ".py" and file.is_relative_to(self._original.parent) and not is_installed and not is_pythons:
            print(f"warning: {file} is not part of the kept code, and runs as it is now: import it by a literal name")


class _Loader(SourceFileLoader):
    def __init__(self, name: str, original: Path, copy: Path) -> None:
        super().__init__(name, str(original))
        self._copy = copy

    def get_code(self, fullname: str) -> CodeType:
        # Tracebacks quote the file that the code is named after.
        return compile(self._copy.read_bytes(), self._copy, "exec", dont_inherit=True)


def _is_at(file: Path, place: Path) -> bool:
    return file.parent in (place, place.parent)
