"""Strategies, backtests and Gymnasium environments on the tradeswarm engine."""

from typing import TYPE_CHECKING

from .engine import EngineError, EngineNotFoundError, engine_command
from .strategy.advisers import Advice
from .strategy.base import Strategy
from .strategy.books import Book, Books, Level
from .strategy.events import Note, PeerMessage, Quote, Signal
from .strategy.indicator import Indicator
from .strategy.models import Model
from .strategy.texts import KnownText, Texts
from .strategy.values import Adjustment, Bar, Bars, Exits, Fill, Holding, Market, Order, OrderEvent, Target, Trade

if TYPE_CHECKING:
    from .backtesting import BacktestResult as BacktestResult
    from .backtesting import SweepResult as SweepResult
    from .backtesting import TrainingResult as TrainingResult
    from .backtesting import backtest as backtest
    from .backtesting import sweep as sweep
    from .backtesting import train as train
else:

    def __getattr__(name):
        """Only backtests need pandas, which is optional and slow to import."""
        if name not in ("backtest", "sweep", "train", "BacktestResult", "SweepResult", "TrainingResult"):
            raise AttributeError(f"module 'tradeswarm' has no attribute {name!r}")
        try:
            from . import backtesting
        except ModuleNotFoundError as error:
            raise ImportError(f"tradeswarm.{name} needs {error.name}: pip install pandas cloudpickle") from error
        return getattr(backtesting, name)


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
    "Signal",
    "Strategy",
    "Target",
    "Texts",
    "Trade",
    "engine_command",
]
