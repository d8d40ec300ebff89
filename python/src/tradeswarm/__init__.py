"""Strategies, backtests and Gymnasium environments on the tradeswarm engine."""

from importlib import import_module
from typing import TYPE_CHECKING

from .engine import EngineError, EngineNotFoundError, engine_command
from .strategy.advisers import Advice
from .strategy.base import Strategy
from .strategy.books import Book, Books, Level
from .strategy.events import Note, PeerMessage, Quote, Signal
from .strategy.indicator import Indicator
from .strategy.models import Model
from .strategy.services import Service
from .strategy.texts import KnownText, Texts
from .strategy.values import Adjustment, Bar, Bars, Exits, Fill, Holding, Market, Order, OrderEvent, Target, Trade
from .tables.strategy import TableStrategy

if TYPE_CHECKING:
    from .backtesting import BacktestResult as BacktestResult
    from .backtesting import SweepResult as SweepResult
    from .backtesting import TrainingResult as TrainingResult
    from .backtesting import backtest as backtest
    from .backtesting import sweep as sweep
    from .backtesting import train as train
else:
    # These need pandas, which is optional and slow to import. So they are not in `__all__`, and load on first use.
    _LAZY_NAMES = ("BacktestResult", "SweepResult", "TrainingResult", "backtest", "sweep", "train")

    def __getattr__(name):
        if name not in _LAZY_NAMES:
            raise AttributeError(f"module 'tradeswarm' has no attribute {name!r}")
        try:
            return getattr(import_module(".backtesting", __name__), name)
        except ModuleNotFoundError as error:
            raise ImportError(f"tradeswarm.{name} needs {error.name}: pip install pandas cloudpickle") from error

    def __dir__():
        return sorted({*globals(), *_LAZY_NAMES})


__all__ = [
    "Adjustment",
    "Advice",
    "Bar",
    "Bars",
    "Book",
    "Books",
    "EngineError",
    "EngineNotFoundError",
    "Exits",
    "Fill",
    "Holding",
    "Indicator",
    "KnownText",
    "Level",
    "Market",
    "Model",
    "Note",
    "Order",
    "OrderEvent",
    "PeerMessage",
    "Quote",
    "Service",
    "Signal",
    "Strategy",
    "TableStrategy",
    "Target",
    "Texts",
    "Trade",
    "engine_command",
]
