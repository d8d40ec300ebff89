"""Shows results in a notebook, without scripts and in the colours of its theme. All text is escaped here."""

import re
from collections.abc import Iterable, Mapping
from html import escape
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd

FINDING_LISTS = ("doubts", "otherDoubts", "notes", "passed")
"""The parts of an overview that hold findings, the heaviest first."""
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
    body = f"<b>{escape(title)}</b>{''.join(parts)}{_findings(findings[are_shown])}"
    return _cell(body, findings[~are_shown], report)


def overview_text(overview: Mapping[str, Any], tables: Iterable[str], report: Path) -> str:
    """The engine's summary of a result, as a terminal has it."""
    columns = {"value": "Strategy", "limited": "With limits", "held": "Buy and hold"}
    if not any("limited" in each for each in overview["figures"]):
        del columns["limited"]
    rows = {each["name"]: [each.get(field, "") for field in columns] for each in overview["figures"]}
    shown, _ = _shown_and_folded(overview)
    lines = [
        *_labels(overview),
        f"Verdict: {overview['verdict']['text']} ({overview['verdict']['remark']})",
        pd.DataFrame.from_dict(rows, orient="index", columns=list(columns.values())).to_string(),
        *shown["sentence"],
        *tables,
        f"Report: {report}",
    ]
    return "\n".join(lines)


def overview_page(overview: Mapping[str, Any], tables: Iterable[str], report: Path) -> str:
    """The engine's summary of a result, and then the tables."""
    verdict = overview["verdict"]
    colour = _COLOURS.get(verdict["level"], "inherit")
    beside = {"limited": "with the desk's limits", "held": "buy and hold"}
    tiles = [
        (each["name"], each["value"], "\n".join(f"{label} {each[key]}" for key, label in beside.items() if key in each))
        for each in overview["figures"]
    ]
    points = overview["curve"]
    times = pd.to_datetime(points["timeMs"], unit="ms", utc=True)
    shown, folded = _shown_and_folded(overview)
    parts = [
        *(f"<div><b>{escape(label)}</b></div>" for label in _labels(overview)),
        f'<b style="font-size:1.35em;color:{colour}">{escape(verdict["text"])}</b> {escape(verdict["remark"])}',
        _tiles(tiles),
        curve(pd.Series(points["equity"], times, float), "Equity", pd.Series(points["held"], times, float)),
        _findings(shown),
        *tables,
    ]
    return _cell("".join(parts), folded, report)


def figure(value: float | None, form: str) -> str:
    return "-" if value is None or np.isnan(value) else format(value, form)


def figures(by_label: Mapping[str, str]) -> str:
    return _tiles((label, value, "") for label, value in by_label.items())


def amounts(values: pd.Series[float]) -> str:
    return figures({str(name).capitalize(): figure(value, "+,.2f") for name, value in values.items()})


def table(frame: pd.DataFrame) -> str:
    rows = frame.round(3).reset_index(allow_duplicates=True)
    return rows.to_html(index=False, border=0, na_rep="-", max_rows=_TABLE_ROWS_MAX, escape=True)


def held_equity(equity: pd.DataFrame) -> pd.Series[float] | None:
    """The equity of buying and holding, from a result's table of equity and prices."""
    prices = equity["price"].astype(float) if "price" in equity else None
    if prices is None or prices.isna().all():
        return None
    held: pd.Series[float] = equity["equity"].iloc[0] * prices / prices.dropna().iloc[0]
    return held


def curve(equity: pd.Series[float], title: str = "Equity", held: pd.Series[float] | None = None) -> str:
    """`held` is buy and hold at the same times. It is drawn in grey."""
    values = equity.to_numpy(float)
    held_values = np.full(len(values), np.nan) if held is None else held.to_numpy(float)
    both = np.concatenate([values, held_values[~np.isnan(held_values)]])
    times = pd.DatetimeIndex(equity.index)
    seconds = (times - times[0]).total_seconds().to_numpy()
    margin = 0 if np.ptp(both) > 0 else 1
    high = both.max() + margin
    low = both.min() - margin
    xs = seconds / (seconds[-1] or 1) * _PLOT_WIDTH
    ys = pd.Series((high - values) / (high - low) * _PLOT_HEIGHT)
    # The highest and the lowest point of each pixel draw the same line as all points.
    by_pixel = ys.groupby(xs.astype(int))
    rows = np.unique([0, *by_pixel.idxmin(), *by_pixel.idxmax(), len(ys) - 1])
    points = " ".join(f"{xs[row]:.1f},{ys[row]:.1f}" for row in rows)
    held_ys = (high - held_values) / (high - low) * _PLOT_HEIGHT
    held_points = " ".join(f"{xs[row]:.1f},{held_ys[row]:.1f}" for row in rows if not np.isnan(held_ys[row]))
    held_line = held_points and f'<polyline points="{held_points}" fill="none" stroke="#98a1ad"/>'

    decimals = 0 if high - low >= 20 else 2
    time_form = "%Y-%m-%d" if (times[-1] - times[0]).days >= 7 else "%Y-%m-%d %H:%M"
    marks = [f'<text y="-9">{escape(title)}{held_points and ", and buy and hold in grey"}</text>']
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
        f'<g fill="currentColor" opacity=".7" font-size="12">{"".join(marks)}</g>{held_line}'
        f'<polyline points="{points}" fill="none" stroke="#3b82f6" stroke-width="1.5" stroke-linejoin="round"/></svg>'
    )


def _cell(body: str, folded: pd.DataFrame, report: Path) -> str:
    others = _findings(folded)
    # These classes keep MathJax from reading the text between two dollar signs as a formula.
    return (
        f'<div class="tex2jax_ignore mathjax_ignore" style="max-width:740px;line-height:1.45">{body}'
        + (others and f"<details><summary>All other findings</summary>{others}</details>")
        + f'<div style="opacity:.7;overflow-wrap:anywhere">Report: {escape(str(report))}</div></div>'
    )


def _tiles(rows: Iterable[tuple[str, str, str]]) -> str:
    """Each row has a label, a value and a remark."""
    cells = [
        f'<div><div style="opacity:.7">{escape(label)}</div><div style="font-size:1.35em">{escape(value)}</div>'
        f'<div style="opacity:.7;font-size:.85em;white-space:pre-line">{escape(remark)}</div></div>'
        for label, value, remark in rows
    ]
    return f'<div style="display:flex;flex-wrap:wrap;gap:6px 32px;margin:8px 0">{"".join(cells)}</div>'


def _labels(overview: Mapping[str, Any]) -> list[str]:
    origin = [overview["madeUp"]] if "madeUp" in overview else []
    return [*origin, f"{overview['title']}, {overview['period']}", *overview["stamps"]]


def _shown_and_folded(overview: Mapping[str, Any]) -> tuple[pd.DataFrame, pd.DataFrame]:
    rows = [each for name in FINDING_LISTS for each in overview[name]]
    findings = pd.DataFrame(rows, columns=["check", "severity", "sentence"], dtype=str)
    are_shown = (findings.index < len(overview["doubts"])) | _are_asked_for(findings)
    return findings[are_shown], findings[~are_shown]


def _are_shown(findings: pd.DataFrame) -> pd.Series[bool]:
    return ~findings["severity"].isin(_CALM) | _are_asked_for(findings)


def _are_asked_for(findings: pd.DataFrame) -> pd.Series[bool]:
    """The verdict on luck, the rules by which the user's own data counts, and a look-ahead that is not checked."""
    is_of_function = findings["sentence"].str.contains(_STORED.pattern + r"series\.csv: ")
    is_unchecked = (findings["check"] == "look-ahead") & (findings["severity"] == "not checked")
    return is_unchecked | (findings["check"] == "luck") | ((findings["check"] == "own data") & ~is_of_function)


def _findings(findings: pd.DataFrame) -> str:
    return "".join(
        f'<div style="display:flex;margin:3px 0"><b style="flex:0 0 8em;color:{_COLOURS.get(severity, "inherit")}">'
        f'{escape(severity)}</b><span style="overflow-wrap:anywhere">{escape(_STORED.sub("", sentence))}</span></div>'
        for severity, sentence in zip(findings["severity"], findings["sentence"], strict=True)
    )
