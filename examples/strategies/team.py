import json
import os
from itertools import pairwise
from typing import Any
from urllib.request import Request, urlopen

from tradeswarm import Advice, Bar, Bars, Exits, Service, Strategy

# These limits hold whatever the team says, in a backtest, on paper and live.
desk = {"limits": {"concentrationMax": "25%", "stopRequired": True}}

ROLES = {
    "analyst": "Describe this market's last closes in two sentences.",
    "bull": "Argue in two sentences that the price will rise.",
    "bear": "Refute the bull in two sentences.",
    "manager": 'Decide to buy, hold or sell. Reply only with JSON, such as {"action": "buy", "percent": 10}.'
    " The percent is the part of our money to buy with.",
}


def decide(request: dict[str, Any]) -> dict[str, Any]:
    """Put your own team here. It may be slow and use the network, since it runs in a process of its own."""
    said: dict[str, str] = {}
    for role, task in ROLES.items():
        said[role] = chat(request["model"], f"You are the {role}. {task}", {"closes": request["closes"], **said})
    verdict = said.pop("manager")
    if "{" not in verdict:
        raise ValueError(f"expected JSON from the manager, found: {verdict}")
    return {**said, **json.loads(verdict[verdict.rfind("{") : verdict.rfind("}") + 1])}


def chat(model: str, task: str, facts: object) -> str:
    """Ask any server that speaks OpenAI's protocol. Ollama's OPENAI_BASE_URL is http://localhost:11434/v1."""
    url = os.environ.get("OPENAI_BASE_URL", "https://api.openai.com/v1").rstrip("/")
    key = os.environ.get("OPENAI_API_KEY", "none")
    headers = {"Authorization": f"Bearer {key}", "Content-Type": "application/json"}
    messages = [{"role": "system", "content": task}, {"role": "user", "content": json.dumps(facts)}]
    body = json.dumps({"model": model, "messages": messages}).encode()
    with urlopen(Request(f"{url}/chat/completions", body, headers)) as reply:
        return str(json.load(reply)["choices"][0]["message"]["content"])


def checked_decision(request: dict[str, Any]) -> dict[str, Any]:
    """An error is counted and is not kept as an answer, and the strategy then gets `otherwise`."""
    decision = decide(request)
    match decision:
        case {"action": "hold" | "sell"}:
            return decision
        case {"action": "buy", "percent": int(percent) | float(percent)} if 0 < percent <= 100:
            return decision
    raise ValueError(f"expected hold, sell, or buy with a percent up to 100, found {decision}")


def stand_in(request: dict[str, Any]) -> dict[str, Any]:
    """A free script plays the roles until you name a model."""
    closes = request["closes"]
    rises = sum(later > earlier for earlier, later in pairwise(closes))
    falls = len(closes) - 1 - rises
    said = {"analyst": "I am a script. No model was asked.", "bull": f"{rises} rises.", "bear": f"{falls} falls."}
    return {**said, "action": "buy" if rises >= falls else "sell", "percent": 20}


SERVICES = {
    # State what one decision costs at most, because --max-cost and the day's budget count with it.
    "team": Service(checked_decision, otherwise={"action": "hold"}, timeout="20m", cost_usd=0.02),
    "stand_in": Service(stand_in, otherwise={"action": "hold"}, cost_usd=0),
}


class Team(Strategy):
    """Several roles argue, and a manager decides. A script stands in until you add `--set model=NAME`."""

    bars = Bars(interval="1d", warm_up=10)
    services = SERVICES

    def __init__(self, model: str = "", look: int = 10, stop: str = "10%") -> None:
        self.model = model
        self.look = look
        self.stop = stop

    def on_bar(self, bar: Bar) -> None:
        if self.state.get("is_asking"):
            return
        self.state["is_asking"] = True
        request = {
            "model": self.model,
            "symbol": self.market.symbol,
            "time": bar.close_time,
            "closes": [each.close for each in self.history(self.market, self.look)],
        }
        self.ask("team" if self.model else "stand_in", request, latency="5m")

    def on_answer(self, advice: Advice) -> None:
        self.state["is_asking"] = False
        action = advice.answer["action"]
        if action == "buy" and self.holding(self.market).qty == 0 and not self.orders:
            exits = Exits(stop_loss=self.stop)
            self.buy(self.market, equity=f"{advice.answer['percent']}%", exits=exits, tag=advice.adviser)
        elif action == "sell":
            self.close(self.market, tag=advice.adviser)
