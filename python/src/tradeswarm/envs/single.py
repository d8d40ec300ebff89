"""One learner in one market."""

from pathlib import Path
from typing import Any

import gymnasium
from gymnasium.utils import EzPickle

from tradeswarm.envs.session import Observation, Session, episode_seed, observation_of


class TradingEnv(gymnasium.Env[Observation, Any], EzPickle):
    """The task "execution", "market-making" or "portfolio" as a Gymnasium environment.

    Wrong settings, and actions outside the space, raise `EngineError`. A copy has the same settings and no episode.
    """

    def __init__(self, task: str, *, render_mode: str | None = None, **settings: Any) -> None:
        if render_mode is not None:
            # Stable-Baselines3 tries again without the argument after a TypeError.
            raise TypeError("render_mode: expected None; record an episode and open it in the dashboard")
        EzPickle.__init__(self, task, **settings)
        self._session = Session({"task": task, **settings})
        (learner,) = self._session.learners
        self.observation_space = learner.observation_space
        self.action_space = learner.action_space
        self.observation_names = learner.observation_names
        self.action_names = learner.action_names
        self.policy_metadata = learner.policy_metadata

    def reset(
        self, *, seed: int | None = None, options: dict[str, Any] | None = None
    ) -> tuple[Observation, dict[str, Any]]:
        """Start a training episode, or with `options={"test_episode": n}` one of those of `policy evaluate`."""
        super().reset(seed=seed)
        ((step,),) = self._session.reset([episode_seed(self.np_random, options)])
        return observation_of(step), step["info"]

    def step(self, action: Any) -> tuple[Observation, float, bool, bool, dict[str, Any]]:
        ((step,),) = self._session.step([[action]])
        return observation_of(step), step["reward"], step["terminated"], step["truncated"], step["info"]

    def record(self, runs: str | Path = "runs") -> Path:
        """Store the episode that has just ended, and return its folder for `tradeswarm replay` and `dashboard`."""
        return self._session.record(0, runs)

    def close(self) -> None:
        self._session.close()
