"""What `backtest`, `sweep` and `train` return."""

import json
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pandas as pd

from . import display
from .advice import questions_frame

if TYPE_CHECKING:
    from matplotlib.figure import Figure

Respell = Callable[[str], str]
"""Spells a sentence of the engine's for Python."""

_TEXTS = ("agent", "instrument", "member", "name", "tag", "exitReason")
_GUARDED = r"^'([=+\-@\t\r])"
_VARIANTS_SHOWN = 5
_MEMBER_COLUMNS_SHOWN = ["weight", "profit", "return", "drawdown", "costs", "correlation", "without_sharpe"]


@dataclass(frozen=True, repr=False)
class BacktestResult:
    """Times are in UTC. The frames have the columns of a run's CSV files, in snake_case."""

    performance: pd.Series[Any]
    equity: pd.DataFrame
    trades: pd.DataFrame
    fills: pd.DataFrame
    plots: pd.DataFrame
    findings: pd.DataFrame
    summary: dict[str, Any]
    """All that `tradeswarm backtest --json` prints."""
    run: Path
    """The run's folder, which holds report.html."""
    overview: dict[str, Any] | None = None
    """What a cell shows first: the verdict, the figures and the curve beside buy and hold, and the heaviest doubts."""

    @property
    def benchmark(self) -> pd.Series[Any]:
        """Buying and holding over the same days, with the strategy's alpha and beta."""
        figures = pd.Series(self.summary["benchmarkPerformance"], dtype=object)
        return figures.set_axis(_snake(figures.index))

    @property
    def with_default_limits(self) -> pd.Series[Any] | None:
        """`performance` in a rerun under the default loss limits of paper and live. None if they change nothing."""
        rerun = self.summary.get("withDefaultLimits")
        if rerun is None:
            return None
        figures = pd.Series(rerun["performance"], dtype=object)
        return figures.set_axis(_snake(figures.index))

    @property
    def members(self) -> pd.DataFrame:
        """A row for each member of a swarm. The `without_` columns describe the swarm with that weight at 0."""
        rows = [_member(each) for each in self.summary.get("members", [])]
        return _records(rows).set_index("name").astype(float) if rows else pd.DataFrame()

    @property
    def member_growth(self) -> pd.DataFrame:
        """What 1 has grown to in each member of a swarm, at the end of each day."""
        path = self.run / "members.csv"
        return _table(path).pivot_table("growth", "time", "member", aggfunc="last") if path.exists() else pd.DataFrame()

    @property
    def maker(self) -> pd.Series[float]:
        """The parts of a market maker's profit that are not zero, and their sum. Empty for any other strategy."""
        found = self.summary.get("maker")
        names = [] if found is None else [*(name for name, units in found["units"].items() if units != 0), "profit"]
        return pd.Series({name: self.summary["maker"][name] for name in names}, dtype=float)

    @property
    def advisers(self) -> pd.DataFrame:
        """A row for each adviser: its questions, how many of them got `otherwise`, and their cost."""
        rows = [_adviser(each) for each in self.summary.get("advisers", [])]
        return _records(rows).set_index("name") if rows else pd.DataFrame()

    @property
    def against(self) -> pd.DataFrame:
        """A row for each fixed answer. `gap` is the model's lead in a mean `step`, within `low` and `high` at 95%."""
        rows = [_comparison(each) for each in self.summary.get("against", [])]
        return _records(rows).set_index("label") if rows else pd.DataFrame()

    @property
    def repeats(self) -> pd.Series[float]:
        """The return of each run of `repeat`, by its number. `summary["repeat"]` also has their agreement."""
        returns = self.summary.get("repeat", {}).get("returns", [])
        return pd.Series(returns, index=pd.RangeIndex(1, len(returns) + 1, name="run"), dtype=float, name="return")

    @cached_property
    def decisions(self) -> pd.DataFrame:
        """A row for each question to an adviser, with its facts, its answer and the orders that followed."""
        if self.summary.get("advisers") and not (self.run / "decisions.jsonl").exists():
            raise FileNotFoundError("a sweep keeps no questions: backtest its parameters, whose answers are cached")
        return questions_frame(self.run)

    @property
    def by_exit_reason(self) -> pd.DataFrame:
        return self._groups("byExitReason")

    @property
    def by_tag(self) -> pd.DataFrame:
        return self._groups("byTag")

    @property
    def by_side(self) -> pd.DataFrame:
        return self._groups("bySide")

    def plot(self) -> Figure:
        """Draw the equity beside buying and holding, the drawdown and the trades. It needs matplotlib."""
        from .figures import backtest_figure

        return backtest_figure(self)

    def _groups(self, name: str) -> pd.DataFrame:
        groups = self.summary["tradeGroups"]
        frame = pd.DataFrame(groups[name], columns=list(groups["open"])).set_index("name")
        return frame.set_axis(_snake(frame.columns), axis="columns")

    def __repr__(self) -> str:
        tables = [table.to_string() for table in self._tables() if not table.empty]
        if not self.maker.empty:
            tables.insert(0, self.maker.to_string())
        if self.overview is None:
            body = "\n\n".join([*tables, self.performance.to_string()])
            return display.text(body, self.findings, self.run / "report.html")
        return display.overview_text(self.overview, tables, self.run / "report.html")

    def _repr_html_(self) -> str:
        tables = [display.table(table) for table in self._tables() if not table.empty]
        if not self.maker.empty:
            tables.insert(0, display.amounts(self.maker))
        if self.overview is None:
            parts = [display.curve(self.equity["equity"]), *tables]
            return display.page(self.run.parent.name, parts, self.findings, self.run / "report.html")
        return display.overview_page(self.overview, tables, self.run / "report.html")

    def _tables(self) -> list[pd.DataFrame]:
        members = self.members.filter(_MEMBER_COLUMNS_SHOWN)
        against = self.against.drop(columns="sentence", errors="ignore")
        return [members, self.advisers, self.repeats.to_frame(), against]


@dataclass(frozen=True, repr=False)
class SweepResult:
    parameters: dict[str, Any]
    """Those of the best variant, with the fixed ones, as `backtest` takes them."""
    best: BacktestResult
    variants: pd.DataFrame
    """A row for each variant, the best first. The index holds the varied parameters."""
    folds: pd.DataFrame
    """A row for each test period of `walk_forward`."""
    findings: pd.DataFrame
    summary: dict[str, Any]
    """All that `tradeswarm sweep --json` prints."""
    run: Path

    @property
    def start(self) -> str | None:
        """Where all variants start, as `backtest` takes it. None unless a warm-up has moved that."""
        return self.summary.get("from")

    @cached_property
    def out_of_sample_equity(self) -> pd.DataFrame | None:
        """The joined test periods of `walk_forward`, with the columns of a backtest's `equity`. None without one."""
        return _table(self.run / "equity.csv").set_index("time") if self.summary["walkForward"] else None

    def plot(self) -> Figure:
        """Draw the scores by parameter, and the equity of the walk-forward or the best variant. It needs matplotlib."""
        from .figures import sweep_figure

        return sweep_figure(self)

    def __repr__(self) -> str:
        lines = [f"{label}: {value}" for label, value in self._headline().items()]
        return display.text("\n".join([*lines, self._leaders().to_string()]), self.findings, self.run / "report.html")

    def _repr_html_(self) -> str:
        figures = {
            **self._headline(),
            "Variants": str(len(self.variants)),
            "Deflated Sharpe": display.figure(self.summary["deflatedSharpe"], ".1%"),
            "Chance of overfitting": display.figure(self.summary["overfitting"], ".1%"),
        }
        name, equity = self._leading_equity()
        curve = display.curve(equity["equity"], f"Equity of the {name}", display.held_equity(equity))
        parts = [display.figures(figures), display.table(self._leaders()), curve]
        return display.page(self.run.parent.name, parts, self.findings, self.run / "report.html")

    def _leading_equity(self) -> tuple[str, pd.DataFrame]:
        walked = self.out_of_sample_equity
        return ("best variant", self.best.equity) if walked is None else ("walk-forward", walked)

    def _headline(self) -> dict[str, str]:
        overview, walk = self.best.overview, self.summary["walkForward"]
        limited = self.best.with_default_limits
        scope = ", in sample" if walk else ""
        return {
            **({} if overview is None else {"Verdict": overview["verdict"]["text"]}),
            **(_walked_figures(walk) if walk else {}),
            f"Best return{scope}": display.figure(self.best.performance["total_return"], "+.1%"),
            **({} if limited is None else {"With the desk's limits": display.figure(limited["total_return"], "+.1%")}),
            f"Buy and hold{scope}": display.figure(self.best.benchmark.get("total_return"), "+.1%"),
        }

    def _leaders(self) -> pd.DataFrame:
        return self.variants[["score", "total_return", "sharpe", "max_drawdown", "trades"]].head(_VARIANTS_SHOWN)


@dataclass(frozen=True, repr=False)
class TrainingResult:
    verdict: str
    scores: pd.DataFrame
    """The model and its baselines on the test rows. `low` and `high` bound the score's 95% interval."""
    features: pd.DataFrame
    calibration: pd.DataFrame
    findings: pd.DataFrame
    unseen_from: pd.Timestamp
    """The earliest `start` of a backtest on data that the model has not learned."""
    model: Path
    """The file for `Model(...)`."""
    report: Path
    summary: dict[str, Any]
    """All that `tradeswarm train --json` prints."""

    def plot(self) -> Figure:
        """Draw the scores of the model and its baselines, and its calibration. It needs matplotlib."""
        from .figures import training_figure

        return training_figure(self)

    def __repr__(self) -> str:
        return display.text(f"{self.scores.to_string()}\nVerdict: {self.verdict}", self.findings, self.report)

    def _repr_html_(self) -> str:
        figures = {
            "Verdict": self.verdict,
            self.summary["scoreName"]: display.figure(self.scores["score"].iloc[0], ".3f"),
            "Test rows": f"{self.summary['test']['rows']:,}",
            "Unseen from": f"{self.unseen_from:%Y-%m-%d %H:%M}",
        }
        parts = [display.figures(figures), display.table(self.scores), display.table(self.features)]
        return display.page(self.model.name, parts, self.findings, self.report)


def backtest_result(summary: dict[str, Any], respell: Respell) -> BacktestResult:
    run = Path(summary["run"])
    performance = pd.Series(summary["performance"], dtype=object)
    return BacktestResult(
        performance=performance.set_axis(_snake(performance.index)),
        equity=_table(run / "equity.csv").set_index("time"),
        trades=_table(run / "trades.csv"),
        fills=_table(run / "fills.csv"),
        plots=_plots(run / "plots.csv"),
        findings=_findings(summary, respell),
        summary=summary,
        run=run,
        overview=_overview(run, respell),
    )


def sweep_result(summary: dict[str, Any], fixed: Mapping[str, object], respell: Respell) -> SweepResult:
    run = Path(summary["run"])
    variants = _records([{"score": each["score"], **each["performance"]} for each in summary["variants"]])
    varied = pd.DataFrame([each["parameters"] for each in summary["variants"]])
    of_best = {name: summary[name] for name in ("findings", "benchmarkPerformance", "tradeGroups")}
    of_best |= {
        name: summary[name] for name in ("withDefaultLimits", "members", "maker", "advisers") if name in summary
    }
    return SweepResult(
        parameters={**fixed, **summary["best"]["parameters"]},
        best=backtest_result({**summary["best"], **of_best, "run": str(run / "best")}, respell),
        variants=variants if varied.empty else variants.set_index([varied[name] for name in varied.columns]),
        folds=_records([_fold(each) for each in (summary["walkForward"] or {}).get("folds", [])]),
        findings=_findings(summary, respell),
        summary=summary,
        run=run,
    )


def training_result(summary: dict[str, Any], respell: Respell) -> TrainingResult:
    return TrainingResult(
        verdict=summary["verdict"],
        scores=_records([_scores(each) for each in (summary, *summary["baselines"])]).set_index("model"),
        features=_records(summary["features"]).set_index("name").rename_axis("feature"),
        calibration=_records(summary["calibration"]),
        findings=_findings(summary, respell),
        unseen_from=pd.Timestamp(summary["unseenFrom"]),
        model=Path(summary["files"]["model"]).absolute(),
        report=Path(summary["files"]["report"]).absolute(),
        summary=summary,
    )


def _walked_figures(walk: dict[str, Any]) -> dict[str, str]:
    return {
        "Return, walked forward": display.figure(walk["totalReturn"], "+.1%"),
        "Sharpe, walked forward": display.figure(walk["sharpe"], ".2f"),
        "Drawdown, walked forward": display.figure(walk["maxDrawdown"], ".1%"),
        "Buy and hold on those days": display.figure(walk["benchmarkReturn"], "+.1%"),
    }


def _member(member: dict[str, Any]) -> dict[str, object]:
    rerun = {f"without_{name}": (member["without"] or {}).get(name) for name in ("return", "drawdown", "sharpe")}
    return {**{name: value for name, value in member.items() if name != "without"}, **rerun}


def _adviser(adviser: dict[str, Any]) -> dict[str, object]:
    row = {name: adviser[name] for name in ("name", "model", "questions", "answered", "otherwise", "tokens", "costUsd")}
    return {**row, "otherwise": sum(adviser["otherwise"].values())}


def _comparison(worth: dict[str, Any]) -> dict[str, object]:
    whole = worth["periods"][0]
    gap = whole["gap"]
    return {
        **{name: worth[name] for name in ("label", "verdict", "step")},
        **{name: whole[name] for name in ("withModel", "withFixed", "mayBeInTraining")},
        "gap": gap["mean"],
        "low": gap["low"],
        "high": gap["high"],
        "sentence": worth["sentence"],
    }


def _fold(fold: dict[str, Any]) -> dict[str, object]:
    start = pd.Timestamp(fold["fromMs"], unit="ms", tz="UTC")
    end = pd.Timestamp(fold["toMs"], unit="ms", tz="UTC")
    return {"start": start, "end": end, **{name: value for name, value in fold.items() if not name.endswith("Ms")}}


def _scores(judged: dict[str, Any]) -> dict[str, object]:
    score = judged["score"]
    others = {name: judged[name] for name in ("model", "directionRight", "squaredError", "skill")}
    return {"score": score["value"], "low": score["low"], "high": score["high"], **others}


def _findings(summary: dict[str, Any], respell: Respell) -> pd.DataFrame:
    return pd.DataFrame(_respelt(summary["findings"], respell), columns=["check", "severity", "sentence"])


def _overview(run: Path, respell: Respell) -> dict[str, Any] | None:
    overview: dict[str, Any] | None = json.loads((run / "performance.json").read_bytes()).get("summary")
    if overview is None:
        return None
    return {**overview, **{name: _respelt(_named(overview[name]), respell) for name in display.FINDING_LISTS}}


def _named(findings: list[dict[str, Any]]) -> list[dict[str, Any]]:
    """A stored summary has a swarm's members beside each sentence. Here the sentences name them, as in the JSON."""
    named = []
    for finding in findings:
        owners = f"{', '.join(finding['members'])}: " if "members" in finding else ""
        others = f" Likewise {', '.join(finding['likewise'])}." if "likewise" in finding else ""
        named.append({**finding, "sentence": owners + finding["sentence"] + others})
    return named


def _respelt(findings: list[dict[str, str]], respell: Respell) -> list[dict[str, str]]:
    return [{**finding, "sentence": respell(finding["sentence"])} for finding in findings]


def _records(rows: list[dict[str, Any]]) -> pd.DataFrame:
    frame = pd.DataFrame(rows)
    return frame.set_axis(_snake(frame.columns.astype(str)), axis="columns")


def _table(path: Path) -> pd.DataFrame:
    # NA is a symbol too, and 007 a tag.
    table = pd.read_csv(path, dtype=dict.fromkeys(_TEXTS, str), keep_default_na=False, na_values=[""])
    for column in table.columns:
        if column in _TEXTS:
            # The files put an apostrophe before what a spreadsheet would run as a formula.
            texts = table[column].fillna("")
            table[column] = texts.str.replace(_GUARDED, r"\1", regex=True) if "'" in "".join(texts.unique()) else texts
        elif column.lower().endswith("time"):
            table[column] = _times_in_utc(table[column])
        elif column.endswith("Day"):
            table[column] = pd.to_datetime(table[column], format="ISO8601", cache=False)
    return table.set_axis(_snake(table.columns), axis="columns")


def _times_in_utc(texts: pd.Series[Any]) -> pd.DatetimeIndex:
    """pandas reads a time several times faster without its zone."""
    naive = [text.removesuffix("Z") if isinstance(text, str) else text for text in texts.tolist()]
    return pd.to_datetime(naive, utc=True, format="ISO8601", cache=False)


def _plots(path: Path) -> pd.DataFrame:
    """A column for each name, or for each agent and name if there are several agents."""
    if not path.exists():
        return pd.DataFrame(index=pd.DatetimeIndex([], tz="UTC", name="time"))
    table = _table(path)
    columns = ["agent", "name"] if table["agent"].nunique() > 1 else ["name"]
    return table.pivot_table("value", "time", columns, aggfunc="last")


def _snake(names: pd.Index[str]) -> pd.Index[str]:
    return names.str.replace(r"([a-z])([A-Z])", r"\1_\2", regex=True).str.lower()
