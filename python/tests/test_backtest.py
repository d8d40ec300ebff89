import json
import socket
import subprocess
import sys
import threading
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd
import pytest
from notebook_parts import in_cell

from tradeswarm import EngineError, Model, Service, backtest, engine_command, sweep

CLOSES = np.round(100 * np.exp(np.random.default_rng(1).normal(0, 0.01, 60).cumsum()), 2)
CANDLES = pd.DataFrame(
    {"Open": CLOSES - 0.25, "High": CLOSES + 1, "Low": CLOSES - 1, "Close": CLOSES, "Volume": 1e6},
    index=pd.date_range("2024-03-09", periods=60, freq="h", tz="America/New_York"),
)


@pytest.mark.parametrize("form", ["dict", "columns"])
def test_a_class_of_a_cell_trades_on_frames(form: str, capsys: pytest.CaptureFixture[str]) -> None:
    body = """
    def __init__(self, tag): self.tag = tag
    def on_bars(self, bars):
        self.plot("close", bars[1].close)
        if not self.holding("NA").qty:
            print("order", self.submit("NA", side="buy", order_type="market", qty=QTY, tag=self.tag), end="")"""
    frames = {"NA": CANDLES, "BRK.B": CANDLES * 2}
    result = backtest(
        in_cell(body, QTY=np.int64(3)),
        frames if form == "dict" else pd.concat(frames, axis=1).swaplevel(axis=1),
        parameters={"tag": "-1"},
        start=CANDLES.index[30],
        cash=5_000,
        fee=0,
        check=False,
        timeout="10m",
    )
    fills = result.fills[["time", "instrument", "qty", "price", "tag"]].to_numpy().tolist()
    assert fills == [[CANDLES.index[31], "NA", 3, pytest.approx(CLOSES[31] - 0.25), "-1"]]
    assert result.plots["close"].tolist() == CLOSES[30:].tolist()
    assert result.equity["equity"].iloc[-1] == pytest.approx(5_000 + 3 * (CLOSES[-1] - CLOSES[31] + 0.25))
    assert "exit_reason" in result.trades
    assert "order 1\n" in capsys.readouterr().err
    assert "answers" not in json.loads((result.run / "backtest.json").read_text())


CONNECTS = "\n def on_start(self):\n  socket().connect_ex(('127.0.0.1', 9))"


def test_a_class_that_connects_is_tested_for_luck_only_once_that_is_confirmed() -> None:
    strategy = in_cell(CONNECTS + "\n def on_bar(self, bar): pass", socket=socket.socket)
    days = CANDLES.set_axis(pd.date_range("2024-01-01", periods=60))
    with pytest.raises(EngineError, match=r"connects to 127.0.0.1:9.*confirm.cost"):
        backtest(strategy, days, luck=2, timeout="10m")
    result = backtest(strategy, days, luck=2, confirm_cost=True, check=False, timeout="10m")
    assert result.summary["luck"]["histories"] == 2
    assert result.summary["luck"]["failed"] == 0


def test_an_error_shows_the_line_of_the_cell() -> None:
    with pytest.raises(
        EngineError, match=r'(?s)^Mine failed .*1\.py", line 4, in on_bar\n +self\.state\["x"\].*KeyError'
    ):
        backtest(in_cell('\n def on_bar(self, bar):\n  self.state["x"]'), CANDLES, timeout="10m")


def test_a_look_ahead_through_a_file_is_found() -> None:
    CANDLES["Close"].to_csv("future.csv", header=False)
    Path("seer.py").write_text("""
from tradeswarm import Strategy
CLOSES = [float(line.split(",")[1]) for line in open("future.csv")]
class Seer(Strategy):
    def on_bar(self, bar):
        self.target({"DATA": 0.5 * (max(CLOSES) > bar.close)})
""")
    findings = backtest("seer.py", CANDLES, timeout="10m").findings.set_index("check")
    assert "its orders change when future.csv is cut off" in findings["sentence"]["look-ahead"]


@pytest.mark.parametrize(
    ("strategy", "data", "message"),
    [
        (len, CANDLES, "expected a class that derives from Strategy"),
        ("a.py", CLOSES, "found ndarray"),
        ("a.py", {"A": CANDLES[:0]}, r"data\['A'\]: the frame is empty"),
        (in_cell("\n lock = LOCK", LOCK=threading.Lock()), CANDLES, "Mine refers to .*lock"),
    ],
)
def test_bad_input_is_named(strategy: Any, data: Any, message: str) -> None:
    with pytest.raises((TypeError, ValueError), match=message):
        backtest(strategy, data)


def test_a_class_of_a_cell_has_models_which_outlast_their_files() -> None:
    days = Path(__file__).parents[2] / "examples" / "synthetic-1d.csv"
    subprocess.run([*engine_command(), "train", f"--data={days}", "--ahead=1d", "--out=up.json"], check=True)
    body = """
    models = {"up": UP}
    def on_bar(self, bar):
        self.plot("up", self.models["up"].forecast())
        if not self.holding("DATA").qty: self.submit("DATA", side="buy", order_type="market", qty=10)"""
    daily = CANDLES.set_axis(pd.date_range("2030-01-01", periods=60))
    result = backtest(in_cell(body, UP=Model(Path("up.json"))), daily, fee=0.0007, check=False)
    assert result.plots["up"].between(0, 1).all()
    assert result.plots["up"].nunique() > 30
    assert result.fills["fee"][0] == pytest.approx(0.007 * result.fills["price"][0], abs=0.01)
    Path("up.json").unlink()
    subprocess.run([sys.executable, "-m", "tradeswarm", "replay", result.run], check=True)


def test_a_class_that_connects_is_not_run_again_under_the_default_limits() -> None:
    body = CONNECTS + "\n def on_bar(self, bar):"
    body += "\n  self.target({'DATA': 0.9 * (bar.close != 84)})"
    closes = pd.Series([100.0, 100, 100, 60, 60, 84, 84, 84, 70, 70, 100], pd.date_range("2024-01-01", periods=11))
    result = backtest(in_cell(body, socket=socket.socket), closes, confirm_cost=True, check=False, timeout="10m")
    assert result.with_default_limits is None
    assert "would call 127.0.0.1:9 again" in " ".join(result.findings["sentence"])


def test_a_service_of_a_cell_is_asked_again_only_if_what_it_uses_has_changed(
    capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.syspath_prepend(Path.cwd())
    Path("my_team.py").write_text("SHARE = 1")

    def crew(words: set[str], size: float = 0.5) -> Any:
        body = f"""
 def decide(close): import my_team; return {{"share": my_team.SHARE * len(WORDS) / 2}}
 services = {{"team": Service(decide)}}
 def __init__(self, n=1): pass
 def on_bar(self, bar): self.ask("team", bar.close)
 def on_answer(self, advice): self.target({{"DATA": {size} * advice.answer["share"]}})"""
        return in_cell(body, Service=Service, WORDS=words)

    def new_questions(strategy: Any) -> int:
        assert len(backtest(strategy, CANDLES[:5], check=False, timeout="10m").fills) > 0
        return int(capsys.readouterr().err.partition("services: ")[2].split()[0])

    assert new_questions(crew({"a", "b"})) == 4
    assert new_questions(crew({"b", "a"}, size=0.4)) == 0
    sweep(crew({"a", "b"}), CANDLES[:5], vary={"n": [1, 2]}, timeout="10m")
    assert "services: 0 new questions" in capsys.readouterr().err
    assert new_questions(crew({"a", "c"})) == 4
    Path("my_team.py").write_text("SHARE = 0.5")
    assert new_questions(crew({"a", "c"})) == 4
