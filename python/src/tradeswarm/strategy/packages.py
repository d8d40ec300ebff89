"""Identifies the packages that a strategy imports, without importing any."""

import ast
import hashlib
import json
import re
import sys
from collections.abc import Iterator, Sequence
from importlib import metadata
from importlib.util import find_spec
from pathlib import Path

# Such dependencies rightly differ between machines.
_OPTIONAL = re.compile(r";.*(extra|platform|os_name)")


def print_packages() -> None:
    """Answers the engine, which sends the paths as JSON."""
    paths = [Path(path) for path in json.load(sys.stdin.buffer)]
    sys.stdout.write("\n" + json.dumps(imported_packages(paths)))


def imported_packages(files: Sequence[Path]) -> dict[str, str]:
    """By name: a release's version, or a hash of code that can change without one. The strategy's file comes first."""
    own = files[0].parent
    seen = {"tradeswarm", "__main__", *sys.stdlib_module_names}
    seen |= {file.relative_to(own).parts[0].removesuffix(".py") for file in files if file.is_relative_to(own)}
    modules = [name for file in files for name in imports_of(file)]
    owners = _owners() if set(modules) - seen else {}
    found: dict[str, str] = {}
    for module in modules:
        if module in seen:
            continue
        seen.add(module)
        for place in places_of(module):
            releases = owners.get(place, [])
            for release in releases:
                _add_release(release, found)
            if not releases:
                sources = sorted(place.rglob("*.py")) if place.is_dir() else [place]
                digest = hashlib.sha256(found.get(module, "").encode())
                for source in sources:
                    digest.update(f"\0{source.relative_to(place).as_posix()}\0".encode() + source.read_bytes())
                    modules.extend(imports_of(source))
                found[module] = f"files {digest.hexdigest()[:12]}"
    return dict(sorted(found.items()))


def imports_of(file: Path) -> Iterator[str]:
    """The top-level modules that a file names."""
    try:
        tree = ast.parse(file.read_bytes())
    except SyntaxError, ValueError:
        # If it matters, loading the strategy shows it with a traceback.
        return
    for node in ast.walk(tree):
        if isinstance(node, ast.Import):
            yield from (alias.name.partition(".")[0] for alias in node.names)
        elif isinstance(node, ast.ImportFrom) and node.module and node.level == 0:
            yield node.module.partition(".")[0]


def places_of(module: str) -> list[Path]:
    """The file of a top-level module, or the folders of a package."""
    spec = find_spec(module)
    places = [] if spec is None else spec.submodule_search_locations or [spec.origin or ""]
    return [Path(place) for place in places if place and Path(place).exists()]


def _owners() -> dict[Path, list[metadata.Distribution]]:
    """The releases that have installed each top-level file or folder."""
    owners: dict[Path, list[metadata.Distribution]] = {}
    for release in metadata.distributions():
        # What pip took from a folder or from git is no release. Conda's builds name a folder too.
        is_source = re.search('"(dir|vcs)_info"', release.read_text("direct_url.json") or "")
        if is_source and "conda" not in (release.read_text("INSTALLER") or ""):
            continue
        for top in set(re.findall(r"^[^/,\n]+", release.read_text("RECORD") or "", re.MULTILINE)):
            owners.setdefault(Path(str(release.locate_file(top))), []).append(release)
    return owners


def _add_release(release: metadata.Distribution, found: dict[str, str]) -> None:
    name = re.sub(r"[-_.]+", "-", release.metadata["Name"]).lower()
    if name in found or name == "tradeswarm":
        return
    found[name] = release.version
    for requirement in release.requires or []:
        if not _OPTIONAL.search(requirement):
            needed = next(iter(metadata.distributions(name=re.split(r"[^\w.-]", requirement)[0])), None)
            if needed is not None:
                _add_release(needed, found)
