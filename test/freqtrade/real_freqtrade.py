"""Run by the Python that has the real Freqtrade. It answers a question on standard input, and opens no connection."""

import inspect
import json
import socket
import sys
from datetime import datetime
from pathlib import Path

import pandas as pd
from freqtrade import exchange
from freqtrade.data.dataprovider import DataProvider
from freqtrade.enums import CandleType, RunMode, TradingMode
from freqtrade.optimize.backtesting import HEADERS, Backtesting
from freqtrade.persistence import LocalTrade
from freqtrade.resolvers import StrategyResolver
from freqtrade.strategy import IStrategy

HERE = Path(__file__).parent


def load(name, is_futures=False):
    config = {
        "strategy": name,
        "strategy_path": str(HERE),
        "user_data_dir": Path.cwd(),
        "runmode": RunMode.BACKTEST,
        "dry_run": True,
        "stake_currency": "USDT",
        "trading_mode": TradingMode.FUTURES if is_futures else TradingMode.SPOT,
        "candle_type_def": CandleType.FUTURES if is_futures else CandleType.SPOT,
    }
    strategy = StrategyResolver.load_strategy(config)
    strategy.dp = DataProvider(config, None)
    strategy.ft_bot_start()
    return strategy


def names():
    """The class's public names, those that its loader adds, and the plain defaults among them."""
    loaded = load("OldCross")
    added = vars(loaded).keys() - {"config"}
    declared = {*dir(IStrategy), *IStrategy.__annotations__, *added}
    from_config = inspect.getsource(StrategyResolver.load_strategy)
    settings = {line.split('"')[1] for line in from_config.splitlines() if line.strip().startswith('("')}
    defaults = {name: getattr(IStrategy, name) for name in dir(IStrategy) if not name.startswith("_")}
    return {
        "names": sorted(name for name in {*declared, *settings, *vars(loaded)} if not name.startswith("_")),
        "defaults": {name: value for name, value in defaults.items() if isinstance(value, int | float | dict | list)},
        "exports": sys.modules["freqtrade.strategy"].__all__,
    }


def openings(timeframes, time):
    date = datetime.fromisoformat(time)
    steps = (exchange.timeframe_to_prev_date, exchange.timeframe_to_next_date)
    return [
        [exchange.timeframe_to_seconds(each), *(step(each, date).isoformat() for step in steps)] for each in timeframes
    ]


def backtest(name, candles, is_futures, fee):
    """Each row's signals, and the trades that Freqtrade's own rules for entries and exits make of them."""
    strategy = load(name, is_futures)
    pair = "BTC/USDT:USDT" if is_futures else "BTC/USDT"
    frame = pd.read_csv(candles)
    frame["date"] = pd.to_datetime(frame["date"], utc=True).dt.as_unit("ms")
    frame = strategy.ft_advise_signals(strategy.advise_all_indicators({pair: frame})[pair], {"pair": pair})
    rows = frame.reindex(columns=HEADERS).to_numpy().tolist()
    # Only its rules for one row are used, which need no exchange.
    rules = object.__new__(Backtesting)
    rules.strategy, rules._can_short, rules.timeframe_min = strategy, is_futures, 60
    signals = frame.reindex(columns=HEADERS[5:9]).eq(1)
    return {
        "entries": [rules.check_for_trade_entry(row) for row in rows],
        "signals": {column: signals[column].tolist() for column in signals},
        "trades": list(trades_of(rules, rows, pair, fee)),
    }


def trades_of(rules, rows, pair, fee):
    """A row's signals act at the next opening, at which a position may also be reversed."""
    trade = None
    for at in range(rules.strategy.startup_candle_count + 1, len(rows)):
        row = [*rows[at][:5], *rows[at - 1][5:]]
        side = rules.check_for_trade_entry(row)
        if trade is not None:
            if (ended := exit_of(rules, trade, row)) is None:
                continue
            yield ended
            side = None if side == trade.trade_direction else side
            trade = None
        if side is not None:
            trade = LocalTrade(
                pair=pair,
                open_rate=row[1],
                open_date=row[0].to_pydatetime(),
                amount=1.0,
                stake_amount=row[1],
                fee_open=fee,
                fee_close=fee,
                is_short=side == "short",
                enter_tag=row[9] or None,
                leverage=1.0,
                trading_mode=rules.strategy.config["trading_mode"],
            )
            if (ended := exit_of(rules, trade, row)) is not None:
                yield ended
                trade = None


def exit_of(rules, trade, row):
    time = row[0].to_pydatetime()
    enters, exits = (row[7], row[8]) if trade.is_short else (row[5], row[6])
    found = rules.strategy.should_exit(
        trade, row[1], time, enter=enters == 1, exit_=exits == 1, low=row[3], high=row[2]
    )
    if not found:
        return None
    minutes = int((time - trade.open_date_utc).total_seconds() // 60)
    return {
        "side": trade.trade_direction,
        "entry": trade.open_date_utc.isoformat(),
        "exit": time.isoformat(),
        "price": rules._get_close_rate(row, trade, time, found[0], minutes),
        "reason": found[0].exit_type.value,
        "enter_tag": trade.enter_tag,
        "exit_tag": row[10] or None,
    }


def refuse_connection(*_given):
    raise AssertionError("the comparison must not use the network")


if __name__ == "__main__":
    socket.socket.connect = refuse_connection
    question = json.load(sys.stdin)
    json.dump({"names": names, "openings": openings, "backtest": backtest}[question.pop("ask")](**question), sys.stdout)
