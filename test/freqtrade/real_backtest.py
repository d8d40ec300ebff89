"""The real `freqtrade` command without a network. It is given the markets of config.json's pairs, and their tiers."""

import json
import socket
from pathlib import Path

from freqtrade.exchange import Binance
from freqtrade.main import main

PAIRS = json.loads(Path("config.json").read_text())["exchange"]["pair_whitelist"]
TIER = {"minNotional": 0, "maxNotional": 1e12, "maintenanceMarginRate": 0.004, "maxLeverage": 50, "info": {"cum": 0}}


def market_of(pair):
    base, is_swap = pair.split("/")[0], ":" in pair
    return {
        "id": f"{base}USDT",
        "symbol": pair,
        "base": base,
        "quote": "USDT",
        "active": True,
        "type": "swap" if is_swap else "spot",
        "spot": not is_swap,
        **dict.fromkeys(("swap", "linear", "contract"), is_swap),
        "contractSize": 1 if is_swap else None,
        "precision": {"amount": 1e-8, "price": 1e-8},
        "limits": {name: {"min": None, "max": None} for name in ("amount", "cost", "price", "leverage")},
    }


def give_markets(exchange, reload=False):
    exchange._api_async.set_markets([market_of(pair) for pair in PAIRS])


def refuse_connection(*_given):
    raise AssertionError("the comparison must not use the network")


if __name__ == "__main__":
    socket.socket.connect = socket.getaddrinfo = refuse_connection
    Binance._load_async_markets = give_markets
    Binance.load_leverage_tiers = lambda _exchange: {pair: [TIER] for pair in PAIRS}
    main()
