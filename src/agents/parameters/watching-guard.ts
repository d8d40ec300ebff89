import type { Nanos } from "../../core/units.ts";
import { HANDLER_NAMES } from "../create-agent.ts";
import { AgentGuard, type GuardOptions } from "../guard/agent-guard.ts";
import { isWarmingUp } from "../guard/checked-strategy.ts";
import type { AgentHandlers, ConnectedAgent } from "../port.ts";
import type { ParameterWatch, Reader } from "./parameter-watch.ts";

const AT_START: Reader = { phase: "start", nowNs: 0, previousNs: 0 };

/** A guard that tells a `ParameterWatch` which code of the agent runs. Backtests change no parameter, and use the plain guard. */
export class WatchingGuard extends AgentGuard {
  readonly #watch: ParameterWatch;
  /** The readers of the present life, by handler. */
  readonly #readers = new Map<string, { phase: Reader["phase"]; nowNs: Nanos; previousNs: Nanos }>();

  constructor(name: string, options: GuardOptions, watch: ParameterWatch) {
    super(name, options);
    this.#watch = watch;
  }

  override create(factory: () => AgentHandlers): AgentHandlers {
    this.#readers.clear();
    const make = (): AgentHandlers => {
      const handlers = factory();
      for (const name of HANDLER_NAMES)
        if (name !== "onStart") this.#watch.addHandlerSource(handlers[name]?.toString() ?? "");
      return handlers;
    };
    return this.#watch.during(AT_START, () => super.create(make));
  }

  override handle(name: keyof AgentHandlers, agent: ConnectedAgent, event: unknown): void {
    this.#watch.during(this.#readerOf(name, agent), () => super.handle(name, agent, event));
  }

  override compute(name: string, agent: ConnectedAgent, code: () => void): void {
    this.#watch.during(this.#readerOf(name, agent), () => super.compute(name, agent, code));
  }

  #readerOf(handler: string, agent: ConnectedAgent): Reader {
    if (handler === "onStart") return AT_START;
    let reader = this.#readers.get(handler);
    if (reader === undefined) {
      reader = { ...AT_START };
      this.#readers.set(handler, reader);
    }
    reader.phase = isWarmingUp(agent) ? "warmUp" : "trading";
    reader.previousNs = reader.nowNs;
    reader.nowNs = agent.nowNs;
    return reader;
  }
}
