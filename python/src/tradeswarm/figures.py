"""Draws results with matplotlib, which is optional."""

import textwrap
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

import numpy as np
import pandas as pd

from .display import held_equity

try:
    from matplotlib import dates, pyplot, ticker
except ImportError as error:
    raise ImportError(
        "plot() needs matplotlib: pip install matplotlib. The run's report.html has charts too."
    ) from error

if TYPE_CHECKING:
    from matplotlib.axes import Axes
    from matplotlib.figure import Figure

    from .results import BacktestResult, SweepResult, TrainingResult

_OWN = "#3b82f6"
_HELD = "#98a1ad"
_LOSS = "#e5484d"
_GAIN = "#2f9e63"
_WIDTH_INCHES = 10
_TITLE_CHARS = 110
_LOG_FROM_RATIO = 10
"""A curve that spans more than this factor gets a logarithmic scale."""
_LABELS_MAX = 20


def backtest_figure(result: BacktestResult) -> Figure:
    has_members = not result.members.empty and not result.member_growth.empty
    closed = result.trades
    heights = [3.2, 1.1, *([1.3] * (not closed.empty)), *([1.8] * has_members)]
    figure = _figure(_title(result), sum(heights) + 1)
    equity, drawdown, *others = figure.subplots(len(heights), sharex=True, height_ratios=heights)
    _draw_equity(equity, result.equity, "Strategy")
    drawdown.fill_between(result.equity.index, result.equity["drawdown"], color=_LOSS, alpha=0.5, linewidth=0)
    _label(drawdown, "Drawdown", ticker.PercentFormatter(1))
    if not closed.empty:
        trades = others.pop(0)
        colours = np.where(closed["profit"] > 0, _GAIN, _LOSS)
        trades.scatter(closed["exit_time"], closed["return"], s=14 if len(closed) < 500 else 3, c=colours)
        trades.axhline(0, color=_HELD, linewidth=0.8)
        _label(trades, "Closed trades", ticker.PercentFormatter(1))
    if has_members:
        [members] = others
        for name, growth in result.member_growth.items():
            members.plot(growth.dropna(), label=name, linewidth=1)
        members.legend(loc="best", frameon=False, ncols=4)
        _label(members, "Growth of 1")
    return figure


def sweep_figure(result: SweepResult) -> Figure:
    figure = _figure(_title(result.best), 7.5)
    scores, equity = figure.subplots(2)
    score = result.variants["score"].astype(float)
    objective = f"Score ({result.summary['objective']})"
    varied = [str(name) for name in score.index.names if name is not None and len(score.index.unique(name)) > 1]
    if len(varied) >= 2:
        # The two parameters with the most values are the axes.
        across, up, *others = sorted(varied, key=lambda name: -len(score.index.unique(name)))
        grid = score.groupby([up, across]).max().unstack()
        figure.colorbar(scores.pcolormesh(grid.to_numpy(float), cmap="viridis"), label=objective)
        _name_ticks(scores.xaxis, grid.columns, offset=0.5)
        _name_ticks(scores.yaxis, grid.index, offset=0.5)
        scores.set(xlabel=across, ylabel=up, title=f"The best over {', '.join(others)}" if others else "")
    else:
        by_value = score.groupby(varied[0]).max() if varied else score.reset_index(drop=True)
        scores.bar(range(len(by_value)), by_value, color=_OWN)
        _name_ticks(scores.xaxis, by_value.index, offset=0)
        scores.set_xlabel(varied[0] if varied else "Variant")
        _label(scores, objective)
    name, table = result._leading_equity()
    _draw_equity(equity, table, name.capitalize())
    return figure


def training_figure(result: TrainingResult) -> Figure:
    figure = _figure(f"{result.model.name}\nVerdict: {result.verdict}", 4.2)
    has_calibration = not result.calibration.empty
    scores, *others = figure.subplots(1, 1 + has_calibration, squeeze=False)[0]
    table = result.scores[["score", "low", "high"]].astype(float)
    rows = np.arange(len(table))
    scores.hlines(rows, table["low"], table["high"], color=_HELD)
    scores.scatter(table["score"], rows, color=_OWN, zorder=2)
    scores.set_yticks(rows, table.index)
    scores.set(xlabel=f"{result.summary['scoreName']}, with its 95% interval", ylim=(len(table) - 0.5, -0.5))
    _label(scores, "")
    for calibration in others:
        forecast = result.calibration["forecast"]
        calibration.plot(forecast, forecast, color=_HELD, linewidth=1, label="Perfect")
        calibration.plot(forecast, result.calibration["outcome"], "o-", color=_OWN, label="Model")
        calibration.set_xlabel("Forecast")
        calibration.legend(frameon=False)
        _label(calibration, "Outcome")
    return figure


def _figure(title: str, height_inches: float) -> Figure:
    figure = pyplot.figure(figsize=(_WIDTH_INCHES, height_inches), layout="constrained")
    lines = [part for line in title.splitlines() for part in textwrap.wrap(line, _TITLE_CHARS)]
    figure.suptitle("\n".join(lines), x=0.01, horizontalalignment="left", fontsize=11, parse_math=False)
    if "inline" in pyplot.get_backend():
        # Jupyter shows a cell's value, and then each figure that is open. So to be shown as the value closes it.
        vars(figure)["_repr_mimebundle_"] = lambda **_: pyplot.close(figure)
    return figure


def _title(result: BacktestResult) -> str:
    overview: Mapping[str, Any] | None = result.overview
    if overview is None:
        return result.run.parent.name
    verdict = f"Verdict: {overview['verdict']['text']} ({overview['verdict']['remark']})"
    origin = [overview["madeUp"]] if "madeUp" in overview else []
    return "\n".join([*origin, f"{overview['title']}, {overview['period']}", *overview["stamps"], verdict])


def _draw_equity(axes: Axes, table: pd.DataFrame, name: str) -> None:
    equity = table["equity"]
    curves = [equity]
    axes.plot(equity, color=_OWN, linewidth=1.4, zorder=3, label=f"{name} {equity.iloc[-1] / equity.iloc[0] - 1:+.1%}")
    if (held := held_equity(table)) is not None:
        held = held.dropna()
        curves.append(held)
        axes.plot(held, color=_HELD, linewidth=1, label=f"Buy and hold {held.iloc[-1] / held.iloc[0] - 1:+.1%}")
    low = min(curve.min() for curve in curves)
    high = max(curve.max() for curve in curves)
    if low > 0 and high / low > _LOG_FROM_RATIO:
        axes.set_yscale("log")
        axes.yaxis.set_major_locator(ticker.LogLocator(subs=(1, 2, 5) if high / low < 1000 else (1,)))
        axes.yaxis.set_minor_locator(ticker.NullLocator())
    axes.legend(loc="best", frameon=False)
    axes.xaxis.set_major_formatter(dates.ConciseDateFormatter(axes.xaxis.get_major_locator()))  # type: ignore[no-untyped-call]
    _label(axes, "Equity", ticker.StrMethodFormatter("{x:,.0f}" if high - low >= 20 else "{x:,.2f}"))


def _label(axes: Axes, name: str, numbers: ticker.Formatter | None = None) -> None:
    axes.set_ylabel(name)
    axes.grid(alpha=0.25)
    axes.set_axisbelow(True)
    axes.spines[["top", "right"]].set_visible(False)
    if numbers is not None:
        axes.yaxis.set_major_formatter(numbers)


def _name_ticks(axis: Any, values: pd.Index[Any], *, offset: float) -> None:
    shown = np.arange(0, len(values), -(-len(values) // _LABELS_MAX))
    axis.set_ticks(shown + offset, [str(value) for value in values[shown]], parse_math=False)
