"""Hashes what the services of a notebook's class depend on, so that their answers outlast the cell and the kernel.

The class's pickle cannot serve: it differs each time that the cell runs, and lacks the modules that it imports.
"""

import dis
import hashlib
import os
import sys
from annotationlib import Format, get_annotations
from pathlib import Path
from types import CodeType, FunctionType, ModuleType
from typing import Any

from .strategy.cut_files import is_library
from .strategy.packages import imports_of, places_of
from .strategy.services import services_of

_PLAIN = (type(None), bool, int, float, complex, str, bytes, type(Ellipsis))


def services_hash(strategy: type) -> str | None:
    """Return None for a class without services."""
    services = services_of(strategy)
    if services is None:
        return None
    walk = _Walk()
    walk.note_module(strategy.__module__)
    try:
        of_functions = walk.hash_of({name: each.call for name, each in services.items()})
    except Exception as error:
        # Any object of any library may be met. To ask anew is better than to reuse an outdated answer.
        print(f"warning: the services' code cannot be hashed, so they are asked anew: {error!r}", file=sys.stderr)
        return os.urandom(16).hex()
    return walk.hash_of([of_functions, sorted(walk.sources)])


class _Walk:
    def __init__(self) -> None:
        self.sources: list[bytes] = []
        """Of the user's own modules that were met."""
        self._modules = {"__main__", "tradeswarm"}
        self._known: dict[int, tuple[object, str]] = {}
        """By id. The object is held, so that no other gets its id."""

    def hash_of(self, part: Any) -> str:
        if type(part) in _PLAIN:
            return _digest(f"{type(part).__name__} {part!r}")
        if id(part) not in self._known:
            self._known[id(part)] = (part, "itself")
            hashes = [self.hash_of(each) for each in self._parts_of(part)]
            ordered = sorted(hashes) if isinstance(part, set | frozenset) else hashes
            self._known[id(part)] = (part, _digest(" ".join([type(part).__name__, *ordered])))
        return self._known[id(part)][1]

    def note_module(self, name: str) -> None:
        """Read a module or package of the user's, and those that it imports. Installed ones are left out."""
        top = name.partition(".")[0]
        if not top or top in self._modules:
            return
        self._modules.add(top)
        for file in _own_files(top):
            self.sources.append(file.read_bytes())
            for imported in imports_of(file):
                self.note_module(imported)

    def _parts_of(self, part: Any) -> list[object]:
        if type(part) is dict:
            return list(part.items())
        if type(part) in (list, tuple, set, frozenset):
            return list(part)
        if isinstance(part, CodeType):
            for each in dis.get_instructions(part):
                if each.opname == "IMPORT_NAME":
                    self.note_module(each.argval)
            return [part.co_code, part.co_consts, part.co_names, part.co_varnames]
        if isinstance(part, ModuleType):
            self.note_module(part.__name__)
            return [part.__name__]
        if isinstance(part, type | FunctionType) and _is_importable(part):
            self.note_module(part.__module__)
            return [part.__module__, part.__qualname__]
        if isinstance(part, FunctionType):
            used = {name: part.__globals__[name] for name in _names_in(part.__code__) if name in part.__globals__}
            enclosed = [cell.cell_contents for cell in part.__closure__ or ()]
            return [part.__code__, part.__defaults__, part.__kwdefaults__, enclosed, used]
        if isinstance(part, type):
            return [part.__name__, part.__bases__, part.__doc__, _members_of(part)]
        return _state_of(part)


def _digest(text: str) -> str:
    return hashlib.sha256(text.encode(errors="backslashreplace")).hexdigest()


def _is_importable(part: type | FunctionType) -> bool:
    module = sys.modules.get(part.__module__)
    return part.__module__ != "__main__" and getattr(module, part.__qualname__, None) is part


def _names_in(code: CodeType) -> list[str]:
    inner = [name for each in code.co_consts if isinstance(each, CodeType) for name in _names_in(each)]
    return [*code.co_names, *inner]


def _members_of(kind: type) -> dict[str, object]:
    """Python and libraries add members of their own, which hold addresses in memory."""
    members = {
        name: member
        for name, member in vars(kind).items()
        if not name.startswith(("__", "_abc_")) or (isinstance(member, FunctionType) and "annotate" not in name)
    }
    members["annotations"] = get_annotations(kind, format=Format.STRING)
    schema = getattr(kind, "model_json_schema", None)
    return members if schema is None else {**members, "schema": schema()}


def _state_of(part: Any) -> list[object]:
    if isinstance(part, staticmethod | classmethod):
        return [part.__func__]
    if isinstance(part, property):
        return [part.fget, part.fset]
    try:
        reduced = part.__reduce_ex__(4)
    except TypeError:
        return [repr(part)]
    if isinstance(reduced, str):
        return [reduced]
    # The fourth and the fifth part are iterators over its items.
    return [*reduced[:3], *(list(items or ()) for items in reduced[3:5])]


def _own_files(name: str) -> list[Path]:
    try:
        own = [each for each in places_of(name) if not is_library(each)]
    except ValueError:
        # A module that was made in memory has no place.
        return []
    return sorted(file for each in own for file in (each.rglob("*.py") if each.is_dir() else [each]))
