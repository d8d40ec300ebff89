from pathlib import Path

import pytest

from tradeswarm import EngineNotFoundError, engine_command
from tradeswarm.command import _pass_on


def test_finds_the_engine_that_it_came_from(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("PATH", "")
    assert Path(engine_command()[1]) == Path(__file__).resolve().parents[2] / "bin" / "tradeswarm.js"


def test_says_what_the_engine_lacks(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setenv("TRADESWARM_ENGINE", str(tmp_path))
    with pytest.raises(EngineNotFoundError, match="Set it to the folder of tradeswarm"):
        engine_command()


def test_refuses_an_old_node(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    node = tmp_path / "node"
    node.write_text("#!/bin/sh\necho v20.1.0\n")
    node.chmod(0o755)
    monkeypatch.setenv("TRADESWARM_NODE", str(node))
    with pytest.raises(EngineNotFoundError, match=r"needs Node 26 or newer, but .* is Node 20\. Name a newer one"):
        engine_command()


def test_phases_and_progress_reach_neither_a_notebook_nor_an_error(capsys: pytest.CaptureFixture[str]) -> None:
    lines = ["  backtest: loading dip.py (2 s)\n", "error: no prices\n", "   40 %  reading (4 s)\n"]
    assert _pass_on(lines) == "error: no prices\n"
    assert capsys.readouterr().err == ""
