"""Looks for data among the variables that a notebook's class brings along."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Literal

from .outside_data import variables_with_data

_NAMES_MAX = 10


@dataclass(frozen=True)
class Outcome:
    severity: Literal["not checked", "passed"]
    sentence: str


def check_variables(strategy: type) -> Outcome:
    """A notebook's class brings along the variables that it uses, and the engine cannot look into them."""
    if variables := variables_with_data(strategy):
        return Outcome(
            "not checked",
            f"Look-ahead could not be checked in the data that {strategy.__name__} takes from {_names(variables)}: "
            "compute such series in a TableStrategy, or give them as extra_data.",
        )
    return Outcome("passed", f"The variables of {strategy.__name__} hold no series.")


def _names(names: Sequence[str]) -> str:
    more = f" and {len(names) - _NAMES_MAX} more" if len(names) > _NAMES_MAX else ""
    return ", ".join(names[:_NAMES_MAX]) + more
