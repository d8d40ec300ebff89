"""Several learners in one market."""

from collections.abc import Mapping
from pathlib import Path
from typing import Any

import numpy as np
from gymnasium import spaces
from gymnasium.utils import EzPickle
from pettingzoo import ParallelEnv

from tradeswarm.envs.session import Observation, Session, Step, episode_seed, in_camel_case, observation_of

Infos = dict[str, dict[str, Any]]


class ParallelTradingEnv(ParallelEnv, EzPickle):  # type: ignore[misc]
    """A PettingZoo environment. Each learner has a desk of its own, and its settings override the shared ones.

    For example: `ParallelTradingEnv({"buyer": {"task": "execution"}, "maker": {"task": "market-making"}}, steps=30)`
    """

    def __init__(self, learners: Mapping[str, Mapping[str, Any]], **settings: Any) -> None:
        EzPickle.__init__(self, learners, **settings)
        self._session = Session({**settings, "learners": {name: in_camel_case(own) for name, own in learners.items()}})
        self._random = np.random.default_rng()
        described = self._session.learners
        self.metadata = {"name": "tradeswarm_v0", "render_modes": []}
        self.render_mode = None
        self.possible_agents = [each.name for each in described]
        self.agents: list[str] = []
        self.observation_spaces = {each.name: each.observation_space for each in described}
        self.action_spaces = {each.name: each.action_space for each in described}
        self.policy_metadata = {each.name: each.policy_metadata for each in described}

    def observation_space(self, agent: str) -> spaces.Space[Any]:
        return self.observation_spaces[agent]

    def action_space(self, agent: str) -> spaces.Space[Any]:
        return self.action_spaces[agent]

    def reset(
        self, seed: int | None = None, options: dict[str, Any] | None = None
    ) -> tuple[dict[str, Observation], Infos]:
        if seed is not None:
            self._random = np.random.default_rng(seed)
        observations, *_, infos = self._take(self._session.reset([episode_seed(self._random, options)])[0])
        return observations, infos

    def step(
        self, actions: dict[str, Any]
    ) -> tuple[dict[str, Observation], dict[str, float], dict[str, bool], dict[str, bool], Infos]:
        for name in actions.keys() - self.possible_agents:
            raise ValueError(f"there is no learner {name}; expected {', '.join(self.possible_agents)}")
        return self._take(self._session.step([[actions.get(name) for name in self.possible_agents]])[0])

    def record(self, runs: str | Path = "runs") -> Path:
        """Store the episode once all learners have finished, and return its folder."""
        return self._session.record(0, runs)

    def close(self) -> None:
        self._session.close()

    def _take(
        self, listed: list[Step]
    ) -> tuple[dict[str, Observation], dict[str, float], dict[str, bool], dict[str, bool], Infos]:
        steps = [(name, step) for name, step in zip(self.possible_agents, listed, strict=True) if step]
        self.agents = [name for name, step in steps if not step["terminated"] and not step["truncated"]]
        return (
            {name: observation_of(step) for name, step in steps},
            {name: step["reward"] for name, step in steps},
            {name: step["terminated"] for name, step in steps},
            {name: step["truncated"] for name, step in steps},
            {name: step["info"] for name, step in steps},
        )
