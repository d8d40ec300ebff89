import { NS_PER_MILLISECOND } from "../../core/units.ts";
import type { Learned } from "../../learning/learner.ts";
import type { Bar } from "../bar.ts";
import type { AgentGuard } from "../guard/agent-guard.ts";
import type { HostedAgent } from "../hosted-agent.ts";
import type { Universe } from "../strategy/universe.ts";
import type { Forecaster } from "./forecaster.ts";

/** Rows of the book come every second, which is too often to journal. */
const BOOK_SAVE_MS = 60_000;
/** Timers are tagged with this plus the model's place. An agent's own tags are int32. */
const FIRST_TAG = 0x1_0000_0000;

interface Saved {
  readonly version: 1;
  readonly models: readonly (Learned & { readonly name: string; readonly key: string })[];
}

/** Joins a strategy's forecasters to its bars, its clock and its saved state. */
export class RunningForecasts {
  readonly #forecasters: readonly Forecaster[];
  readonly #agent: HostedAgent;
  #hasBegun = false;
  #isUnsaved = false;
  #bookSavedMs = -Infinity;

  constructor(
    agent: HostedAgent,
    { forecasters, guard }: { forecasters: readonly Forecaster[]; guard: AgentGuard },
    universe: Universe,
  ) {
    this.#forecasters = forecasters;
    this.#agent = agent;
    for (const forecaster of forecasters) {
      const hasCode = Object.values(forecaster.task.features).some((feature) => typeof feature === "function");
      for (const [market, sampler] of forecaster.samplers) {
        const add = (bar: Bar): void => {
          if (hasCode) guard.compute("features", agent, () => sampler.onBar(bar));
          else sampler.onBar(bar);
          if (forecaster.readsBook || universe.isPreloading) return;
          forecaster.step(sampler, bar.closeMs);
          this.#isUnsaved = true;
        };
        const bars = universe.seriesOf(market);
        universe.graph.followLast(bars, add);
        bars.follow({ add: () => undefined, adjust: (adjustment) => sampler.adjust(adjustment) });
      }
    }
  }

  /** @param json what `commit` gave last before a restart */
  start(json: string | undefined): void {
    const { host } = this.#agent;
    const saved = json === undefined ? [] : (JSON.parse(json) as Saved).models;
    for (const [place, forecaster] of this.#forecasters.entries()) {
      const { name, learner, samplers, caveat } = forecaster;
      if (caveat !== undefined) host.port.notice(caveat);
      const learned = saved.find((each) => each.name === name);
      if (learned?.key === keyOf(forecaster)) learner.restore(learned);
      else if (learned !== undefined)
        host.port.notice(`the model ${name} has changed, so what it had learned is dropped`);
      if (!forecaster.readsBook) continue;
      for (const sampler of samplers.values()) sampler.followBook(host.desk);
      this.#setTimer(place);
    }
  }

  /** @param closeMs where history ends */
  begin(closeMs: number): void {
    this.#hasBegun = true;
    for (const { learner } of this.#forecasters) learner.begin(closeMs);
  }

  /** @returns whether the timer was one of its own */
  onTimer(tag: number): boolean {
    if (tag < FIRST_TAG) return false;
    const { nowNs, port } = this.#agent.host;
    const forecaster = this.#forecasters[tag - FIRST_TAG];
    const { learner, samplers, intervalMs } = forecaster;
    const { retrainings } = learner;
    const nowMs = port.originMs + Math.round(nowNs / NS_PER_MILLISECOND / intervalMs) * intervalMs;
    for (const sampler of samplers.values()) forecaster.step(sampler, nowMs);
    if (learner.retrainings > retrainings || nowMs >= this.#bookSavedMs + BOOK_SAVE_MS) {
      this.#bookSavedMs = nowMs;
      this.#isUnsaved = true;
    }
    this.#setTimer(tag - FIRST_TAG);
    return true;
  }

  /** Shows the models to the host. @returns what they have learned, as JSON, if it is time to save that */
  commit(): string | undefined {
    if (!this.#isUnsaved || !this.#hasBegun) return undefined;
    this.#isUnsaved = false;
    for (const forecaster of this.#forecasters) this.#agent.host.port.onForecasts?.(forecaster);
    const models = this.#forecasters.map((each) => ({ name: each.name, key: keyOf(each), ...each.learner.learned }));
    return JSON.stringify({ version: 1, models } satisfies Saved);
  }

  #setTimer(place: number): void {
    const { host } = this.#agent;
    const intervalNs = this.#forecasters[place].intervalMs * NS_PER_MILLISECOND;
    host.setTimer((Math.round(host.nowNs / intervalNs) + 1) * intervalNs - host.nowNs, FIRST_TAG + place);
  }
}

function keyOf({ task, intervalMs }: Forecaster): string {
  return `${task.key} ${intervalMs}`;
}
