"""Names what a file does here otherwise than in Freqtrade. The engine's side is src/runs/freqtrade/declared.ts."""

import math
from collections.abc import Iterator
from typing import Any

from .callbacks import names_in, overrides, switched_off_callbacks
from .exits import (
    ROI_OFF,
    exits_of,
    loss_of,
    offset_of,
    percent,
    positive_trail_of,
    roi_steps,
    size_of,
    trails_from_entry,
)
from .fates import CALLBACKS
from .interface import IStrategy
from .settings import slots_of

Difference = dict[str, Any]
_ORDERS = {"entries": ("entry", "buy"), "exits": ("exit", "sell"), "stops": ("stoploss",)}
"""Each kind with its keys in `order_types`, the present spelling first."""


def differences_of(strategy: IStrategy) -> list[Difference]:
    return [*_of_orders(strategy), *_of_exits(strategy), *_of_entries(strategy), *_of_the_rest(strategy)]


def note(setting: str, text: str, **more: object) -> Difference:
    """Something that leaves the orders and exits of a live desk as they are in Freqtrade."""
    return {"setting": setting, "text": text, "changesTrades": False, **more}


def _change(setting: str, text: str, **more: object) -> Difference:
    return {**note(setting, text, **more), "changesTrades": True}


def _of_orders(strategy: IStrategy) -> Iterator[Difference]:
    types = strategy.order_types
    for setting in ("order_types", "order_time_in_force"):
        if not isinstance(value := getattr(strategy, setting), dict):
            raise TypeError(f"{setting}: expected a dict with the keys entry and exit, found {value!r}")
    has_stop = loss_of(strategy) < 1
    limits = [
        kind
        for kind, keys in _ORDERS.items()
        if next((types[key] for key in keys if key in types), "limit") != "market" and (has_stop or kind != "stops")
    ]
    if limits:
        cause = "" if types is not IStrategy.order_types else " by default"
        yield _change("order_types", f"{_listed(limits)} are market orders here, and limit orders in Freqtrade{cause}")
    if others := sorted({str(each).upper() for each in strategy.order_time_in_force.values()} - {"GTC"}):
        yield _change("order_time_in_force", f"{_listed(others)} is not applied, since all orders trade at the market")
    if getattr(strategy, "unfilledtimeout", None):
        yield note("unfilledtimeout", "it is not applied, since no entry or exit signal leaves a limit order")
    if has_stop and not types.get("stoploss_on_exchange"):
        yield note("stoploss_on_exchange", "it is off, but a live stop rests at the exchange wherever that has stops")
    elif has_stop and (price := types.get("stoploss_price_type", "last")) != "last":
        yield _change("stoploss_price_type", f"the {price} price is not applied, and stops follow the traded price")


def _of_exits(strategy: IStrategy) -> Iterator[Difference]:
    if getattr(strategy, "stoploss", None) is None:
        text = "the file has none, so no position has a stop. Give that of your config.json as --set stoploss=-0.1"
        yield _change("stoploss", text, unlessSet="stoploss")
    elif loss_of(strategy) >= 1 and strategy.can_short:
        text = f"a stop at {percent(loss_of(strategy))} is left out, though a short position can reach it"
        yield _change("stoploss", text, unlessSet="stoploss")
    trails_early = trails_from_entry(strategy) or (
        strategy.trailing_stop and not strategy.trailing_only_offset_is_reached
    )
    if positive_trail_of(strategy) is not None and trails_early:
        offset = percent(offset_of(strategy))
        text = f"the stop stays until the gain is above {offset}, where Freqtrade's trails from the entry on"
        yield _change("trailing_stop", text)
    elif strategy.trailing_stop or "trail" in (exits_of(strategy) or {}):
        text = "a backtest moves the stop after each candle. Freqtrade's may move and fill it within one"
        yield note("trailing_stop", text)
    yield from _of_roi(strategy)
    if strategy.use_exit_signal and strategy.exit_profit_only and strategy.exit_profit_offset:
        text = f"an exit signal counts at any gain, and in Freqtrade only above {percent(strategy.exit_profit_offset)}"
        yield _change("exit_profit_offset", text)


def _of_roi(strategy: IStrategy) -> Iterator[Difference]:
    steps = roi_steps(strategy)
    if steps and steps[0][1] >= ROI_OFF:
        yield note("minimal_roi", f"a gain of {percent(steps[0][1])} is taken to mean no take-profit")
    if steps and strategy.ignore_roi_if_entry_signal:
        yield _change("ignore_roi_if_entry_signal", "minimal_roi closes a position even while the entry signal holds")
    if steps and steps[0][0] == 0 and steps[0][1] < 0:
        yield _change("minimal_roi", "a loss at 0 minutes is taken only from the first close on")
    elif minutes := math.gcd(*(age for age, _ in steps)):
        text = "a step between two closes begins at the next one, and in Freqtrade's live bot on the minute"
        yield _change("minimal_roi", text, unlessBarsDivideMs=60_000 * minutes)


def _of_entries(strategy: IStrategy) -> Iterator[Difference]:
    if strategy.protections:
        methods = dict.fromkeys(str(each.get("method")) for each in strategy.protections)
        yield _change("protections", f"no pair is locked by {_listed(list(methods))}")
    if (slots := slots_of(strategy)) is not None:
        text = f"the file does not limit the number of positions here. Add --limit positionsMax={slots}"
        yield _change("max_open_trades", text, unlessPositionsMax=slots)
    if share := size_of(strategy).get("equity"):
        text = f"no config.json is read, so an entry takes {share} of the equity, or --set stake_amount=1000"
        yield note("stake_amount", text, unlessSet="stake_amount")


def _of_the_rest(strategy: IStrategy) -> Iterator[Difference]:
    kind = type(strategy)
    mentioned = names_in(kind)
    if mentioned & {"runmode", "dry_run"}:
        yield _change("runmode", "it is always backtest, so code that is only for a dry run or for live never runs")
    if "send_msg" in mentioned:
        yield note("self.dp.send_msg", "it sends nothing")
    if "config" in mentioned and "get" in mentioned:
        yield note("self.config", "it has only the file's own settings, so get returns its default for any other key")
    for name in switched_off_callbacks(strategy):
        yield note(name, f"it is not called, as in Freqtrade unless a config.json turns on {CALLBACKS[name].switch}")
    if not strategy.process_only_new_candles:
        yield note("process_only_new_candles", "it is off, but signals are computed only once for each candle")
    if overrides(kind, "plot_config"):
        yield note("plot_config", "it chooses the columns that are plotted, but not their colours or panels")
    if overrides(kind, "plot_annotations"):
        yield note("plot_annotations", "they are not drawn")


def _listed(words: list[str]) -> str:
    return " and ".join(filter(None, (", ".join(words[:-1]), words[-1])))
