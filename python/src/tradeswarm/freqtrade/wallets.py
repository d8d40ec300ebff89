"""`self.wallets`, and Freqtrade's rules for the size of a stake."""

import math
from collections.abc import Callable, Mapping
from types import SimpleNamespace
from typing import Any, NoReturn

from .refusals import refuse
from .trade import Trades

TRADABLE_SHARE = 0.99
_LAST_STAKE_SHARE = 0.5


class DependencyException(Exception):
    """Freqtrade's error for a stake that the money does not cover."""


class Wallets:
    """The stake is the margin, and open profit does not count. The money is the strategy's budget, not the account."""

    def __init__(self, config: Mapping[str, Any], trades: Trades, balance: Callable[[], float]) -> None:
        """`balance` gives the starting cash and the profit that has been taken."""
        self._config = config
        self._trades = trades
        self._balance = balance
        self._ordered_stakes = 0.0
        self._ordered_profit = 0.0

    def count_order(self, stake: float, profit: float = 0.0) -> None:
        """Let the later decisions of a close see an order that has not filled yet. An exit's stake is negative."""
        self._ordered_stakes += stake
        self._ordered_profit += profit

    def forget_orders(self) -> None:
        self._ordered_stakes = self._ordered_profit = 0.0

    def proposed_stake(self, stake_amount: float | str, slots: int | None) -> float:
        """0 if the money does not suffice."""
        available = self.get_available_stake_amount()
        if isinstance(stake_amount, str):
            return max(0.0, min(self.get_total_stake_amount() / (slots or math.inf), available))
        if stake_amount <= available:
            return stake_amount
        least = stake_amount * self._config.get("last_stake_amount_min_ratio", _LAST_STAKE_SHARE)
        return available if self._config.get("amend_last_stake_amount") and available > least else 0.0

    def get_trade_stake_amount(self, pair: str, max_open_trades: Any, update: bool = True) -> float:
        stake_amount = self._config["stake_amount"]
        if not isinstance(stake_amount, str):
            if stake := self.proposed_stake(stake_amount, None):
                return stake
            raise DependencyException(f"the available {self.get_available_stake_amount():g} is below the stake")
        # Many files give None, which fails in Freqtrade too since its second parameter has become this number.
        if max_open_trades is None:
            raise TypeError("get_trade_stake_amount: an unlimited stake needs max_open_trades, found None")
        return self.proposed_stake(stake_amount, max_open_trades)

    def get_total_stake_amount(self) -> float:
        return self._total() * self._tradable_share()

    def get_available_stake_amount(self) -> float:
        return self.get_total_stake_amount() - self._stakes()

    def get_starting_balance(self) -> float:
        taken = sum(each.realized_profit for each in (*self._trades.closed, *self._trades.open.values()))
        return (self._balance() - taken) * self._tradable_share()

    def get_free(self, currency: str) -> float:
        if currency == self._config["stake_currency"]:
            return self._total() - self._stakes()
        if self._is_futures():
            return 0.0
        return sum(each.amount for each in self._trades.open.values() if each.base_currency == currency)

    def get_used(self, currency: str) -> float:
        return self._stakes() if self._is_futures() and currency == self._config["stake_currency"] else 0.0

    def get_total(self, currency: str) -> float:
        return self.get_free(currency) + self.get_used(currency)

    def get_all_balances(self) -> dict[str, Any]:
        names = [self._config["stake_currency"], *(each.base_currency for each in self._trades.open.values())]
        return {
            name: SimpleNamespace(
                currency=name, free=self.get_free(name), used=self.get_used(name), total=self.get_total(name)
            )
            for name in names
        }

    def update(self, require_update: bool = True) -> None:
        """The figures are always those of the moment."""

    def _tradable_share(self) -> float:
        return tradable_share(self._config)

    def _is_futures(self) -> bool:
        return bool(self._config["trading_mode"] == "futures")

    def _total(self) -> float:
        return self._balance() + self._ordered_profit

    def _stakes(self) -> float:
        return sum(each.stake_amount for each in self._trades.open.values()) + self._ordered_stakes

    def __getattr__(self, name: str) -> NoReturn:
        if name.startswith("_"):
            raise AttributeError(name)
        refuse(f"self.wallets.{name}", "the wallets tell only the balances, and the total and available stake")


def tradable_share(config: Mapping[str, Any]) -> float:
    return 1.0 if "available_capital" in config else float(config.get("tradable_balance_ratio", TRADABLE_SHARE))
