import type { HostedAgent } from "../../agents/hosted-agent.ts";
import type { Agent, AgentHandlers, Fill, OrderEvent } from "../../agents/port.ts";
import { HANDLER_NAMES } from "../../agents/create-agent.ts";
import { DeskFailure } from "../../agents/guard/isolation.ts";
import { errorMessage } from "../../core/errors.ts";

/** Lets the desk do something that an agent wants. */
export function serve(act: () => void): void {
  try {
    act();
  } catch (error) {
    if (error instanceof DeskFailure) throw error;
    throw new DeskFailure(errorMessage(error), { cause: error });
  }
}

type HandlerName = keyof AgentHandlers;
type Handler = (agent: Agent, event: unknown) => void;

/** Stable handlers for a restartable agent: the desk calls the same ones in every epoch. */
export class SupervisedHandlers {
  readonly guarded: AgentHandlers;
  /** Incremented when the agent stops and when it starts. */
  epoch = 0;
  readonly #onFailure: (error: unknown) => void;
  /** Undefined while the agent is out. */
  #present: AgentHandlers | undefined;
  /** Orders up to this number belong to earlier epochs: the current one does not know them. */
  #ordersBefore = 0;

  constructor(first: AgentHandlers, onFailure: (error: unknown) => void) {
    this.#present = first;
    this.#onFailure = onFailure;
    const names = HANDLER_NAMES.filter((name) => first[name] !== undefined);
    this.guarded = Object.fromEntries(
      names.map((name) => [name, (agent: Agent, event: unknown) => this.#call(name, agent, event)]),
    );
  }

  /** Starts the agent's next epoch. */
  begin(make: () => AgentHandlers, agent: HostedAgent): void {
    this.epoch++;
    this.#ordersBefore = agent.ordersSubmitted;
    try {
      this.#present = make();
    } catch (error) {
      this.#fail(error);
      return;
    }
    this.#call("onStart", agent, undefined);
  }

  /** Runs code whose errors are the agent's. */
  attempt(run: () => void): void {
    try {
      run();
    } catch (error) {
      if (error instanceof DeskFailure) throw error;
      this.#fail(error);
    }
  }

  #call(name: HandlerName, agent: Agent, event: unknown): void {
    const handlers = this.#present;
    if (handlers === undefined) return;
    try {
      if (name === "onOrder" && this.#isStrange(event as OrderEvent)) return;
      const reported = name === "onFill" && this.#isStrange(event as Fill) ? { ...(event as Fill), orderId: 0 } : event;
      (handlers[name] as Handler | undefined)?.call(handlers, agent, reported);
    } catch (error) {
      if (error instanceof DeskFailure) throw error;
      this.#fail(error);
    }
  }

  #isStrange({ orderId }: OrderEvent | Fill): boolean {
    return orderId <= this.#ordersBefore;
  }

  #fail(error: unknown): void {
    this.#present = undefined;
    this.epoch++;
    this.#onFailure(error);
  }
}
