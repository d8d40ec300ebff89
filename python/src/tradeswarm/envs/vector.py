"""Many independent markets in one process."""

from collections.abc import Sequence
from pathlib import Path
from typing import Any

import numpy as np
from gymnasium.vector import AutoresetMode, VectorEnv
from gymnasium.vector.utils import batch_space
from numpy.typing import NDArray

from tradeswarm.envs.session import Move, Observation, Session, Step, episode_seed


class VectorTradingEnv(VectorEnv[Observation, Any, NDArray[Any]]):
    """Steps `num_envs` copies of `TradingEnv` with one message. The step after an episode's last one resets it."""

    def __init__(self, task: str, num_envs: int, **settings: Any) -> None:
        if num_envs < 1:
            raise ValueError(f"num_envs: expected at least 1, found {num_envs}")
        self._session = Session({"task": task, **settings})
        (learner,) = self._session.learners
        self.metadata = {"autoreset_mode": AutoresetMode.NEXT_STEP}
        self.num_envs = num_envs
        self.single_observation_space = learner.observation_space
        self.single_action_space = learner.action_space
        self.observation_space = batch_space(learner.observation_space, num_envs)
        self.action_space = batch_space(learner.action_space, num_envs)
        self.policy_metadata = learner.policy_metadata
        self._randoms = [np.random.default_rng() for _ in range(num_envs)]
        self._is_over = [False] * num_envs

    def reset(
        self, *, seed: int | Sequence[int | None] | None = None, options: dict[str, Any] | None = None
    ) -> tuple[Observation, dict[str, Any]]:
        """Give copy i the seed `seed + i`, or the test episode `test_episode + i`. `reset_mask` chooses the copies."""
        copies = range(self.num_envs)
        seeds = seed if isinstance(seed, Sequence) else [None if seed is None else seed + at for at in copies]
        mask = (options or {}).get("reset_mask", [True] * self.num_envs)
        moves: list[Move] = []
        for at, own, is_reset in zip(copies, seeds, mask, strict=True):
            if is_reset and own is not None:
                self._randoms[at] = np.random.default_rng(own)
            moves.append(episode_seed(self._randoms[at], options, at) if is_reset else None)
        return self._take([step for (step,) in self._session.reset(moves)])

    def step(self, actions: Any) -> tuple[Observation, NDArray[Any], NDArray[Any], NDArray[Any], dict[str, Any]]:
        listed = np.atleast_1d(actions).tolist()
        if len(listed) != self.num_envs:
            raise ValueError(f"expected {self.num_envs} actions, found {len(listed)}")
        moves: list[Move] = [
            episode_seed(random, None) if is_over else [action]
            for action, is_over, random in zip(listed, self._is_over, self._randoms, strict=True)
        ]
        steps = [step for (step,) in self._session.step(moves)]
        observations, infos = self._take(steps)
        rewards = np.array([step["reward"] for step in steps], np.float64)
        terminated = np.array([step["terminated"] for step in steps])
        return observations, rewards, terminated, np.array([step["truncated"] for step in steps]), infos

    def record(self, index: int, runs: str | Path = "runs") -> Path:
        """Store the episode that the last step has ended in that copy, and return its folder."""
        return self._session.record(index, runs)

    def close_extras(self, **kwargs: Any) -> None:
        if hasattr(self, "_session"):
            self._session.close()

    def _take(self, steps: list[Step]) -> tuple[Observation, dict[str, Any]]:
        self._is_over = [step["terminated"] or step["truncated"] for step in steps]
        infos: dict[str, Any] = {}
        for name, first in steps[0]["info"].items():
            kind = object if isinstance(first, list) else np.float64
            infos[name] = np.fromiter((step["info"][name] for step in steps), kind, self.num_envs)
            infos[f"_{name}"] = np.ones(self.num_envs, np.bool_)
        return np.array([step["observation"] for step in steps], np.float32), infos
