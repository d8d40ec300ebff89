import type { AgentCode } from "../../agents/guard/isolation.ts";
import { AgentStopped } from "../../agents/guard/isolation.ts";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import type { Service } from "../../kernel/outside.ts";
import { elapsedNs, watchCallbacks } from "./callback-watch.ts";
import { CodeOwner } from "./code-owner.ts";
import { CULPRITS } from "./culprits.ts";
import { beginCall, endCall, isCondemned, register, runAs, runningOwner, setOwner } from "./watched-call.ts";

const IMPORT_TIMEOUT_NS = 10 * NS_PER_SECOND;

/** Watches the code that all agents of a file share: its top level and its services. If that fails, they all do. */
export class FileWatch {
  readonly #owner: CodeOwner;

  /** @param timeoutNs counts for the import only if it is above the default */
  constructor(path: string, timeoutNs: Nanos) {
    watchCallbacks();
    this.#owner = new CodeOwner(path, register({ name: path }));
    this.#owner.timeoutNs = Math.max(timeoutNs, IMPORT_TIMEOUT_NS);
  }

  /** @throws {AgentStopped} if the file's top level exits, or loops, waits or allocates without end */
  async import(load: () => Promise<unknown>): Promise<unknown> {
    const owner = this.#owner;
    const culprit = CULPRITS.find(({ name }) => name === owner.name);
    if (culprit !== undefined)
      throw new AgentStopped(culprit.message.replace(/^it /, "the top level or a service of its file "));
    beginCall(owner.subject, owner.timeoutNs);
    const poll = setInterval(() => {
      if (isCondemned()) endCall(owner);
    }, 10);
    try {
      return await this.#untilFailure(() => {
        setOwner(owner);
        const loading = load();
        setOwner(undefined);
        return loading;
      });
    } catch (error) {
      if (!(error instanceof AgentStopped)) throw error;
      owner.isReported = true;
      throw new AgentStopped(error.message.replace(/^it /, "the import of its file "));
    } finally {
      clearInterval(poll);
      endCall(owner);
      owner.callbackNs = 0;
    }
  }

  /** For a file without agents, whose timeout its services would otherwise get. */
  limitServices(timeoutNs: Nanos): this {
    this.#owner.timeoutNs = timeoutNs;
    return this;
  }

  factory<Setup, Made>(create: (setup: Setup) => Made): (setup: Setup) => Made {
    return (setup) => {
      const agent = runningOwner();
      if (agent !== undefined) {
        agent.file = this.#owner;
        for (const listener of agent.onReport) this.#owner.onReport.add(listener);
        this.#owner.timeoutNs = agent.timeoutNs;
      }
      return create(setup);
    };
  }

  service(service: Service): Service {
    return async (request, signal) => {
      // The question is asked from within a handler, and calls do not nest.
      await Promise.resolve();
      try {
        const startMs = performance.now();
        const answer = this.#untilFailure(() => runAs(this.#owner, service as AgentCode, undefined, request, signal));
        this.#owner.callbackNs += elapsedNs(startMs);
        return await answer;
      } finally {
        this.#owner.report();
      }
    };
  }

  async #untilFailure(start: () => unknown): Promise<unknown> {
    const { promise, resolve, reject } = Promise.withResolvers<unknown>();
    this.#owner.listeners.add(reject);
    new Promise((started) => started(start())).then(resolve, reject);
    try {
      return await promise;
    } finally {
      this.#owner.listeners.delete(reject);
    }
  }
}
