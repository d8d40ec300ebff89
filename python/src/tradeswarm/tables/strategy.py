"""The class that a strategy as a table derives from. It imports no pandas, so that every strategy can import it."""

from collections.abc import Callable, Mapping, Sequence
from typing import TYPE_CHECKING, Any, ClassVar

from ..strategy.base import Strategy
from ..strategy.values import Exits

if TYPE_CHECKING:
    import pandas as pd

    from .candles import Cut, MarketRows
    from .shared import SharedColumns


class TableStrategy(Strategy):
    """A function from closed candles to decisions. Give it one of these methods, and its parameters in `__init__`.

    `signals(self, candles)` gets one symbol's candles. It returns the columns `enter_long`, `exit_long`,
    `enter_short` and `exit_short`, or some of them.

    `weights(self, candles)` gets those of all symbols. It returns shares of equity, with a column for each symbol.

    A backtest calls it once with all candles, and a desk at each close with the last `bars.history` of them.
    docs/strategies/tables.md has the rules.
    """

    size: Mapping[str, float | str] = {"equity": "100%"}
    """Of each entry of `signals`: one of `qty`, `value`, `equity` and `risk`, as `buy` takes them."""
    exits: Exits | None = None
    exits_only_in_profit: bool = False
    """Whether exit signals count only while the position has a gain after fees."""
    tolerance: float = 0.0
    """For `weights`: a holding within this share of equity of its weight is left alone."""

    _refuses_near_misses: ClassVar[bool] = True
    """Whether a column such as `exit_lng` is taken for a mistake."""
    _history_setting: ClassVar[str] = "bars.history"
    """What its user raises to get a longer window."""
    _time_zone: ClassVar[str | None] = None
    """The zone of its candles' index, if that is not the market's."""
    _shared_columns: tuple[SharedColumns, pd.DataFrame]
    """During a call: what is kept, and the frame that the call has got."""
    _surroundings: tuple[Sequence[MarketRows], Cut]
    """During a call: all markets of the run, and the rows that its frame has."""

    def shared(self, function: Callable[..., Any], *given: object, **options: object) -> Any:
        """Call a function once for all variants of a sweep, as in `self.shared(talib.SMA, "close", 20)`.

        A text that names a column of the candles stands for that column.
        """
        if "_shared_columns" not in vars(self):
            raise RuntimeError("shared needs candles: call it in signals or weights, not in __init__")
        kept, frame = self._shared_columns
        return kept.call(function, given, options, frame)

    def _other_symbols(self) -> list[str]:
        """The other markets that it reads, which a desk must send along."""
        return []

    def _kept_for_callbacks(self) -> list[str]:
        """After a call: the variables in which it has kept columns that its handlers could read ahead."""
        return []

    def _declared(self) -> dict[str, Any]:
        """What the engine must know of a file that was written for another program."""
        return {}

    def _is_plotted(self, column: str) -> bool:
        return True

    @property
    def _engine_link(self) -> Any:  # type: ignore[override]
        raise TypeError(
            "a TableStrategy has only its candles: for the account, orders or state, derive from Strategy instead"
        )
