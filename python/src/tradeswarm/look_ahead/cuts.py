"""Chooses the rows after which a frame is cut off.

A rare flag that looks ahead changes only if the cut comes right after it, so evenly spread cuts would miss it.
"""

from collections.abc import Iterable, Iterator
from itertools import chain, zip_longest

import numpy as np
import pandas as pd
from numpy.typing import NDArray

from .columns import Columns, Values

Rows = NDArray[np.intp]

_FLAG_VALUES_MAX = 12


def rows_to_cut_after(frame: pd.DataFrame, columns: Columns, count: int) -> list[int]:
    """Up to `count` rows, the most telling first. A short frame gets all but its last."""
    shuffled = np.random.default_rng(0).permutation(len(frame) - 1)
    with np.errstate(all="ignore"):
        suspects = _in_turn(_suspects(values, shuffled) for values in columns.values())
        before_moves = _in_turn(_before_jumps(np.log(np.abs(values))) for values in frame.to_numpy(float).T)
        rows: dict[int, None] = {}
        # Half of the cuts go to the suspects.
        for row in _in_turn([suspects, _in_turn([shuffled, before_moves])]):
            rows[int(row)] = None
            if len(rows) == min(count, len(shuffled)):
                break
    return list(rows)


def _suspects(values: Values, shuffled: Rows) -> Iterator[int]:
    """Rows of every kind that a column has, the rarest kind first, and its extremes.

    A row's kind is its flag or its sign, and whether it equals the row before and the row after.
    """
    flags, distinct = pd.factorize(values, use_na_sentinel=False)
    is_flag = len(distinct) <= _FLAG_VALUES_MAX
    labels = flags if is_flag else pd.factorize(np.sign(values), use_na_sentinel=False)[0]
    repeats = np.diff(flags, prepend=flags[0] if is_flag else -1) == 0
    kinds = (4 * labels[:-1] + 2 * repeats[:-1] + repeats[1:])[shuffled]
    groups = sorted((shuffled[kinds == kind] for kind in np.unique(kinds)), key=len)
    if not is_flag:
        jumps = _before_jumps(values)
        groups += [np.argsort(values[:-1]), np.argsort(-values[:-1]), jumps, np.minimum(jumps + 1, len(jumps) - 1)]
    return _in_turn(groups)


def _before_jumps(values: Values) -> Rows:
    return np.argsort(-np.abs(np.diff(values)), kind="stable")


def _in_turn(groups: Iterable[Iterable[int] | Rows]) -> Iterator[int]:
    return (row for row in chain.from_iterable(zip_longest(*groups)) if row is not None)
