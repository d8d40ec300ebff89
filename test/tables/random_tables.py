"""Rows that follow from each bar's time and symbol, so that random-tables.ts can make the same calls."""

import numpy as np
import pandas as pd

HOUR_NS = 3_600 * 10**9


def chance(index: pd.DatetimeIndex, symbol: str, seed: int, purpose: int) -> np.ndarray:
    """From 0 to 1."""
    mixed = (
        index.asi8 // (HOUR_NS // 2) * 7919 + int(symbol[1:]) * 104729 + seed * 1299709 + purpose * 15485863
    ) % 999983
    return mixed * mixed % 999983 * mixed % 999983 / 999983
