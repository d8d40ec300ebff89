"""Keeps a notebook's inputs as files, so that its runs can be replayed."""

import hashlib
import os
import tempfile
from collections.abc import Mapping
from pathlib import Path


def inputs_folder(runs: str | os.PathLike[str] = "runs") -> Path:
    return Path(runs, ".inputs").absolute()


def store(folder: Path, name: str, content: bytes) -> Path:
    return store_together(folder, {name: content}) / name


def store_together(folder: Path, files: Mapping[str, bytes]) -> Path:
    """Return a subfolder with just these files. Equal files get the same one, so a frame is stored once."""
    digest = hashlib.sha256()
    for name, content in files.items():
        digest.update(name.encode() + hashlib.sha256(content).digest())
    place = folder / digest.hexdigest()[:16]
    place.mkdir(parents=True, exist_ok=True)
    for name, content in files.items():
        if not (place / name).exists():
            with tempfile.NamedTemporaryFile(dir=folder, delete=False) as file:
                file.write(content)
            Path(file.name).replace(place / name)
    return place
