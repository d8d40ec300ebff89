"""Gymnasium and PettingZoo environments. docs/reference/environments.md lists the tasks and their settings."""

try:
    import gymnasium
except ModuleNotFoundError as error:
    raise ModuleNotFoundError('tradeswarm.envs needs the extra "gym": pip install gymnasium pettingzoo') from error

from tradeswarm.envs.parallel import ParallelTradingEnv
from tradeswarm.envs.single import TradingEnv
from tradeswarm.envs.vector import VectorTradingEnv

__all__ = ["ParallelTradingEnv", "TradingEnv", "VectorTradingEnv"]

for _name, _task in {"Execution": "execution", "MarketMaking": "market-making", "Portfolio": "portfolio"}.items():
    gymnasium.register(
        f"tradeswarm/{_name}-v0",
        entry_point="tradeswarm.envs:TradingEnv",
        vector_entry_point="tradeswarm.envs:VectorTradingEnv",
        kwargs={"task": _task},
    )
