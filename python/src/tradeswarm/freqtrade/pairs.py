"""Freqtrade's names of pairs, such as "BTC/USDT", and the markets that they stand for."""

import re
from collections.abc import Mapping
from typing import Any


def pair_of(market: Mapping[Any, str], *, is_futures: bool) -> str:
    """Takes a market's `symbol`, `base` and `quote`. The name of a future ends in the currency that it settles in."""
    symbol, base, quote = (market.get(key) for key in ("symbol", "base", "quote"))
    if not base or not quote or base == symbol:
        return str(symbol)
    return f"{base}/{quote}:{quote}" if is_futures else f"{base}/{quote}"


def is_named(market: Mapping[Any, str], name: str) -> bool:
    """Whether a pair or a symbol stands for that market."""
    return key_of(name) in (key_of(market["symbol"]), key_of(pair_of(market, is_futures=False)))


def key_of(name: str) -> str:
    """The same for "BTC/USDT", "BTC/USDT:USDT" and "BTCUSDT"."""
    return re.sub(r"[\W_]", "", name.partition(":")[0]).upper()


def assets_of(pair: str) -> tuple[str, str]:
    """Its base and its quote."""
    base, _, quote = pair.partition(":")[0].partition("/")
    return base, quote
