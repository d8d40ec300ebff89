"""Refuses a keyword that a function does not have, and names the one that works."""

import difflib
import re
from collections.abc import Mapping
from functools import cache

from .engine import EngineError
from .kept_engine import borrowed_engine
from .spelling import keyword_of

_OTHER_SPELLINGS = {
    "fee": ("commission", "commissions", "cost", "costs", "taker_fee", "fee_rate"),
    "cash": ("init_cash", "initial_cash", "capital", "initial_capital", "starting_cash", "balance"),
    "start": ("begin", "since", "start_date", "from_date", "from_"),
    "end": ("until", "end_date", "to_date"),
    "interval": ("freq", "frequency", "timeframe"),
    "time_zone": ("tz",),
    "parameters": ("params", "kwargs"),
    "vary": ("grid", "param_grid"),
}
"""What other libraries call them."""
_PARAMETER_ADVICE = 'A parameter of the strategy goes into parameters, as in parameters={"fast": 10}.'


def check_silent_keywords(command: str, options: Mapping[str, object]) -> None:
    """None, False and an empty list make no option, so the engine would never see that their keyword is wrong."""
    for name, value in options.items():
        is_silent = value is None or value is False or (isinstance(value, Mapping | list | tuple) and not value)
        if not is_silent or name == "check":
            continue
        takes_value = _keywords_of(command).get(name)
        if takes_value is None:
            raise EngineError(unknown_keyword_text(command, name))
        if takes_value and value is False:
            raise TypeError(f"{name}: expected a value, found False: leave it out for the default")


def unknown_keyword_text(command: str, name: str) -> str:
    known = _keywords_of(command)
    spellings = {other: meant for meant, others in _OTHER_SPELLINGS.items() for other in others if meant in known}
    spellings |= {each: each for each in known}
    near = difflib.get_close_matches(name.lower(), spellings, 1, 0.75)
    if near:
        return f"{command} has no keyword {name}; did you mean {spellings[near[0]]}=?"
    return f"{command} has no keyword {name}. {_PARAMETER_ADVICE}"


@cache
def _keywords_of(command: str) -> dict[str, bool]:
    """Whether each takes a value, as the command's help tells."""
    with borrowed_engine([command, "--help-all"]) as engine:
        text = "".join(engine.lines()) + engine.output
    options = re.findall(r"^ +(?:-\w, )?--([a-z][a-z-]*)( <)?", text, re.MULTILINE)
    return {keyword_of(option): bool(value) for option, value in options}
