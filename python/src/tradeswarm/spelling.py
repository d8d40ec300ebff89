"""The engine gives its advice for the command line. This spells the options as the arguments of a Python call."""

import json
import re

_RENAMED = {"from": "start", "to": "end", "set": "parameters", "weight": "weights"}
_SWITCHES = ("all-histories", "anonymise", "check", "compare", "confirm-cost", "dashboard", "dry-run")
_WORDS_BY_OPTION = {
    "date-order": ("dmy", "mdy"),
    "decimal-mark": ("point", "comma"),
    "funding-unit": ("percent", "bps", "fraction"),
    "market": ("bars", "impact", "ticks", "queue", "reactive"),
    "queue": ("exact",),
    "search": ("grid", "random", "direct"),
    "stamps": ("open", "close"),
}
"""Values that cannot be told from the next word of a sentence by their looks."""
_OF_FILES = ("data", "funding")
"""`venue=file` is one text for these, where other options take a dict."""

_NAME = r"[a-z][a-z-]*[a-z]"
_VALUE = r"[^\s,;()'`]*[^\s,;()'`.:?]"
_OTHER_COMMAND = r"\b(?:tradeswarm|data (?:download|import)|run(?= --)|node(?= --)) .*?(?=[.,;:)]\s|$)"
_OPTION = rf"(?<![^\s('`])--(?P<name>{_NAME})(?: <[^>]+>| (?P<value>(?!--){_VALUE}(?: --(?P=name) {_VALUE})*))?"
_ADVICE = re.compile(f"{_OTHER_COMMAND}|{_OPTION}", re.MULTILINE)
_LIKE_VALUE = re.compile(r".*[\d=/].*|.+\.(?:csv|parquet|yaml)|[A-Z]{2,}.*")
_NUMBER = re.compile(r"-?(?:0|[1-9]\d*)(?:\.\d+)?")
_OF_STRATEGY = {
    "bars.warmUp": "bars.warm_up",
    "agent.random": "self.random",
    "Math.random": "unseeded chance",
    "agent.setTimer": "self.set_timer",
}


def with_python_options(text: str) -> str:
    """Other commands stay as they are, since they are for a terminal. So does a traceback."""
    advice, heading, traceback = text.partition("\nTraceback (most recent call last)")
    return _ADVICE.sub(_respelt, advice) + heading + traceback


def with_python_names(text: str) -> str:
    """Also respells a strategy's own calls and settings, for one that is written in Python."""
    for name, own in _OF_STRATEGY.items():
        text = text.replace(name, own)
    return with_python_options(text)


def keyword_of(option: str) -> str:
    return _RENAMED.get(option, option.removeprefix("no-").replace("-", "_"))


def _respelt(match: re.Match[str]) -> str:
    option = match["name"]
    if option is None:
        return match[0]
    keyword = keyword_of(option)
    values = (match["value"] or "").split(f" --{option} ")
    next_words = f" {match['value']}" if match["value"] else ""
    if option.startswith("no-") or option in _SWITCHES:
        return f"{keyword}={option in _SWITCHES}{next_words}"
    if not _LIKE_VALUE.fullmatch(values[0]) and values[0] not in _WORDS_BY_OPTION.get(option, ()):
        return f"{keyword}={next_words}"
    if option not in _OF_FILES and all(re.fullmatch(r"[^=<>]+=[^=]+", value) for value in values):
        pairs = (value.split("=") for value in values)
        return f"{keyword}={{{', '.join(f'{json.dumps(name)}: {_literal(value)}' for name, value in pairs)}}}"
    literals = ", ".join(map(_literal, values))
    return f"{keyword}={literals}" if len(values) == 1 else f"{keyword}=[{literals}]"


def _literal(value: str) -> str:
    if value in ("true", "false"):
        return value.capitalize()
    return value if _NUMBER.fullmatch(value) else json.dumps(value, ensure_ascii=False)
