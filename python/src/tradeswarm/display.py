"""Shows results in a notebook, without scripts and in the colours of its theme. All text is escaped here."""

import re
from collections.abc import Iterable, Mapping
from html import escape
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd

_HEADLINE = {
    "total_return": ("Return", "+,.1%"),
    "cagr": ("A year", "+,.1%"),
    "sharpe": ("Sharpe", ".2f"),
    "max_drawdown": ("Drawdown", ".1%"),
    "trades": ("Trades", ",.0f"),
    "win_rate": ("Won", ".0%"),
    "fees": ("Fees", ",.2f"),
}
_COLOURS = {"critical": "#e5484d", "warning": "#c77700", "passed": "#2f9e63"}
_CALM = ("passed", "note")
_STORED = re.compile(r"\S*[/\\]\.inputs[/\\]\w{16}[/\\]")
_PLOT_WIDTH = 640
_PLOT_HEIGHT = 170
_TABLE_ROWS_MAX = 30


def text(body: str, findings: pd.DataFrame, report: Path) -> str:
    return "\n".join([body, *findings["sentence"][_are_shown(findings)], f"Report: {report}"])


def page(title: str, parts: Iterable[str], findings: pd.DataFrame, report: Path) -> str:
    are_shown = _are_shown(findings)
    others = _findings(findings[~are_shown])
    # These classes keep MathJax from reading the text between two dollar signs as a formula.
    return (
        f'<div class="tex2jax_ignore mathjax_ignore" style="max-width:740px;line-height:1.45"><b>{escape(title)}</b>'
        + "".join(parts)
        + _findings(findings[are_shown])
        + (others and f"<details><summary>Notes and passed checks</summary>{others}</details>")
        + f'<div style="opacity:.7;overflow-wrap:anywhere">Report: {escape(str(report))}</div></div>'
    )


def figure(value: float | None, form: str) -> str:
    return "-" if value is None or np.isnan(value) else format(value, form)


def figures(by_label: Mapping[str, str]) -> str:
    cells = [
        f'<div><div style="opacity:.7">{escape(label)}</div><div style="font-size:1.35em">{escape(value)}</div></div>'
        for label, value in by_label.items()
    ]
    return f'<div style="display:flex;flex-wrap:wrap;gap:6px 32px;margin:8px 0">{"".join(cells)}</div>'


def performance(values: "pd.Series[Any]") -> str:
    return figures({label: figure(values[name], form) for name, (label, form) in _HEADLINE.items()})


def amounts(values: "pd.Series[float]") -> str:
    return figures({str(name).capitalize(): figure(value, "+,.2f") for name, value in values.items()})


def table(frame: pd.DataFrame) -> str:
    rows = frame.round(3).reset_index(allow_duplicates=True)
    return rows.to_html(index=False, border=0, na_rep="-", max_rows=_TABLE_ROWS_MAX, escape=True)


def curve(equity: "pd.Series[float]", title: str = "Equity") -> str:
    values = equity.to_numpy(float)
    times = pd.DatetimeIndex(equity.index)
    seconds = (times - times[0]).total_seconds().to_numpy()
    margin = 0 if np.ptp(values) > 0 else 1
    high = values.max() + margin
    low = values.min() - margin
    xs = seconds / (seconds[-1] or 1) * _PLOT_WIDTH
    ys = pd.Series((high - values) / (high - low) * _PLOT_HEIGHT)
    # The highest and the lowest point of each pixel draw the same line as all points.
    by_pixel = ys.groupby(xs.astype(int))
    rows = np.unique([0, *by_pixel.idxmin(), *by_pixel.idxmax(), len(ys) - 1])
    points = " ".join(f"{xs[row]:.1f},{ys[row]:.1f}" for row in rows)

    decimals = 0 if high - low >= 20 else 2
    time_form = "%Y-%m-%d" if (times[-1] - times[0]).days >= 7 else "%Y-%m-%d %H:%M"
    marks = [f'<text y="-9">{escape(title)}</text>']
    for share, anchor in ((0, "start"), (0.5, "middle"), (1, "end")):
        y = share * _PLOT_HEIGHT
        time = times[0] + (times[-1] - times[0]) * share
        marks += [
            f'<path d="M0 {y}h{_PLOT_WIDTH}" stroke="currentColor" opacity=".25"/>',
            f'<text x="{_PLOT_WIDTH + 8}" y="{y + 4}">{high - share * (high - low):,.{decimals}f}</text>',
            f'<text x="{share * _PLOT_WIDTH}" y="{_PLOT_HEIGHT + 18}" text-anchor="{anchor}">{time:{time_form}}</text>',
        ]
    return (
        f'<svg viewBox="-1 -26 {_PLOT_WIDTH + 100} {_PLOT_HEIGHT + 56}" width="100%" role="img" '
        f'aria-label="{escape(title)}, from {values[0]:,.0f} to {values[-1]:,.0f}">'
        f'<g fill="currentColor" opacity=".7" font-size="12">{"".join(marks)}</g>'
        f'<polyline points="{points}" fill="none" stroke="#3b82f6" stroke-width="1.5" stroke-linejoin="round"/></svg>'
    )


def _are_shown(findings: pd.DataFrame) -> "pd.Series[bool]":
    """Doubts, the verdict on luck, and the rules by which the user's own data counts."""
    is_of_function = findings["sentence"].str.contains(_STORED.pattern + r"series\.csv: ")
    is_rule = (findings["check"] == "own data") & ~is_of_function
    return ~findings["severity"].isin(_CALM) | (findings["check"] == "luck") | is_rule


def _findings(findings: pd.DataFrame) -> str:
    return "".join(
        f'<div style="display:flex;margin:3px 0"><b style="flex:0 0 8em;color:{_COLOURS.get(severity, "inherit")}">'
        f'{escape(severity)}</b><span style="overflow-wrap:anywhere">{escape(_STORED.sub("", sentence))}</span></div>'
        for severity, sentence in zip(findings["severity"], findings["sentence"], strict=True)
    )
