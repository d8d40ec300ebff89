"""Finds the names that a table's code reads. They tell whether it needs funding, or a vendor's columns."""

import dis
import sys
from pathlib import Path
from types import CodeType, FunctionType, ModuleType

from ..strategy.cut_files import is_library

_READS = ("LOAD_ATTR", "LOAD_METHOD", "LOAD_SUPER_ATTR", "LOAD_GLOBAL", "LOAD_NAME")
_WORD_CHARS_MAX = 200
_ITEMS_MAX = 1_000
"""A longer list is data, and names no columns."""
_known: dict[type, frozenset[str]] = {}


def words_of(kind: type) -> frozenset[str]:
    """The attributes and short texts in a class, and in the user's functions, classes and variables that it reaches."""
    if kind not in _known:
        _known[kind] = _find_words(kind)
    return _known[kind]


def _find_words(kind: type) -> frozenset[str]:
    words: set[str] = set()
    seen: set[int] = set()
    pending: list[object] = [kind]
    while pending:
        value = pending.pop()
        if id(value) in seen:
            continue
        seen.add(id(value))
        if isinstance(value, str):
            # A text may be an expression for `eval` or `query`.
            words.update([value, *_identifiers(value)] if len(value) <= _WORD_CHARS_MAX else [])
        elif isinstance(value, FunctionType) and _is_users(value.__module__):
            pending += _parts_of_function(value)
        elif isinstance(value, type):
            members = [member for each in value.__mro__ if _is_users(each.__module__) for member in vars(each).items()]
            # Python lists there the attributes that the methods set, whether or not anything reads them.
            pending += [part for name, part in members if name != "__static_attributes__"]
        elif isinstance(value, staticmethod | classmethod):
            pending.append(value.__func__)
        elif isinstance(value, list | tuple | set | frozenset | dict) and len(value) <= _ITEMS_MAX:
            pending += [*value, *(value.values() if isinstance(value, dict) else [])]
        elif isinstance(wrapped := getattr(value, "__dict__", {}).get("__wrapped__"), FunctionType):
            pending.append(wrapped)
    return frozenset(words)


def _parts_of_function(function: FunctionType) -> list[object]:
    names: list[str] = []
    parts: list[object] = [function.__defaults__, function.__kwdefaults__]
    codes = [function.__code__]
    for code in codes:
        names += [step.argval for step in dis.get_instructions(code) if step.opname in _READS]
        parts += code.co_consts
        codes += [inner for inner in code.co_consts if isinstance(inner, CodeType)]
    variables = [function.__globals__[name] for name in names if name in function.__globals__]
    modules = [vars(each) for each in variables if isinstance(each, ModuleType) and _is_users(each.__name__)]
    parts += [module[name] for module in modules for name in names if name in module]
    for cell in function.__closure__ or ():
        try:
            parts.append(cell.cell_contents)
        except ValueError:
            continue
    return [*names, *parts, *variables]


def _identifiers(text: str) -> list[str]:
    return "".join(letter if letter.isalnum() or letter == "_" else " " for letter in text).split()


def _is_users(module: str | None) -> bool:
    if module is None or module.partition(".")[0] in (*sys.stdlib_module_names, "tradeswarm"):
        return False
    file = getattr(sys.modules.get(module), "__file__", None)
    return module == "__main__" or file is None or not is_library(Path(file))
