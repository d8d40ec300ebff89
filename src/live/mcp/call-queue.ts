import type { ClientCall, ClientOffer, ClientPoll } from "../../agents/ai/client-loop.ts";
import type { Facts } from "../../agents/decision-event.ts";
import { ANSWER_MS_MAX } from "../../kernel/outside.ts";
import { structuredProblem } from "../../model/structured.ts";

export const CALLS_WAITING_MAX = 256;
export const CALL_CHARS_MAX = 16_384;
/** A poll is answered before the kernel gives up on it. */
export const IDLE_MS = ANSWER_MS_MAX / 10;

export const CUT_OFF: Facts = {
  status: "unknown",
  next: "The call was cut off and may have acted. Do not send it again.",
};
const ENDED = refused("sessionEnded", "The scenario has ended. Restart the server for a new session.");

interface Waiting {
  readonly call: ClientCall;
  readonly signal: AbortSignal;
  readonly resolve: (result: Facts) => void;
}

/** Hands a client's calls to the agent that polls for them, one at a time and in order. */
export class CallQueue {
  readonly #onOffer: (offer: ClientOffer) => void;
  readonly #waiting: Waiting[] = [];
  #running: Waiting | undefined;
  #answer: ((call: ClientCall | null) => void) | undefined;
  #isClosed = false;

  constructor(onOffer: (offer: ClientOffer) => void) {
    this.#onOffer = onOffer;
  }

  /** @param signal drops the call if it has not begun */
  async call(call: ClientCall, signal: AbortSignal): Promise<Facts> {
    if (this.#isClosed) return ENDED;
    const problem = structuredProblem({ answer: call });
    if (problem !== undefined) return refused("badArguments", problem);
    const { length } = JSON.stringify(call);
    if (length > CALL_CHARS_MAX)
      return refused("badArguments", `Expected a call of at most ${CALL_CHARS_MAX} characters, found ${length}.`);
    if (this.#waiting.length >= CALLS_WAITING_MAX)
      return refused("tooManyCalls", `${CALLS_WAITING_MAX} calls are waiting. Wait for their results.`);
    return await new Promise((resolve) => {
      this.#waiting.push({ call, signal, resolve });
      this.#handOver();
    });
  }

  poll({ offer, result = CUT_OFF }: ClientPoll): Promise<ClientCall | null> {
    if (offer !== undefined) this.#onOffer(offer);
    this.#running?.resolve(result);
    this.#running = undefined;
    // A restarted agent leaves its last poll behind.
    this.#answer?.(null);
    return new Promise((resolve) => {
      const idle = setTimeout(() => this.#answer?.(null), IDLE_MS);
      this.#answer = (call) => {
        clearTimeout(idle);
        this.#answer = undefined;
        resolve(call);
      };
      this.#handOver();
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#answer?.(null);
    this.#running?.resolve(CUT_OFF);
    for (const { resolve } of this.#waiting.splice(0)) resolve(ENDED);
  }

  #handOver(): void {
    while (this.#answer !== undefined) {
      const next = this.#waiting.shift();
      if (next === undefined) return;
      if (next.signal.aborted) next.resolve(refused("canceled", "The client canceled the call."));
      else {
        this.#running = next;
        this.#answer(next.call);
      }
    }
  }
}

function refused(rule: string, next: string): Facts {
  return { status: "invalid", rule, next };
}
