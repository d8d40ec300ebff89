import os
from collections.abc import Iterator
from pathlib import Path

import pytest

from tradeswarm.kept_engine import end_kept_engine


@pytest.fixture(autouse=True)
def _in_own_folder(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.chdir(tmp_path)


@pytest.fixture(autouse=True, scope="module")
def _measured(request: pytest.FixtureRequest) -> Iterator[None]:
    """Adds the file's CPU seconds, with those of its ended children, to the list that CI compares with costs.tsv."""
    before = sum(os.times()[:4])
    yield
    end_kept_engine()
    if log := os.environ.get("TEST_CPU_FILE"):
        with Path(log).open("a") as lines:
            lines.write(f"python/tests/{request.path.name}\t{sum(os.times()[:4]) - before:.2f}\n")
