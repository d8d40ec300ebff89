import type { StructuredNote } from "../agents/send-note.ts";
import type { Nanos } from "../core/units.ts";
import type { AheadTerms } from "../desk/execution/send-ahead.ts";
import type { ReceivedSignal } from "../desk/signal/pool/shared-signal-pool.ts";
import type { Desk } from "./desk.ts";

/** What enters a desk from its bus and its other host. It has been checked, and its times are the desk's own. */
export type BusInput =
  | ({ readonly kind: "signal" } & ReceivedSignal)
  | { readonly kind: "note"; readonly from: string; readonly note: StructuredNote }
  | { readonly kind: "outage"; readonly detail: string }
  | { readonly kind: "recovered" }
  /** An input, so that a tape has it and its replay makes the same journal entries. */
  | { readonly kind: "keepSignals"; readonly epoch: number }
  /** An input for the same reason. */
  | ({ readonly kind: "sendAhead" } & AheadTerms)
  | { readonly kind: "redundancy"; readonly part: "standby" | "keeper"; readonly problem: string | null };

/** Routes the inputs from a desk's bus. */
export class BusInputs {
  readonly #desk: Pick<Desk, "signals" | "agents" | "monitor" | "memory" | "path">;
  readonly #failing = new Set<string>();
  #isUp = true;

  constructor(desk: Pick<Desk, "signals" | "agents" | "monitor" | "memory" | "path">) {
    this.#desk = desk;
  }

  take(input: BusInput, nowNs: Nanos): void {
    const { signals, agents, monitor, memory, path } = this.#desk;
    if (input.kind === "signal")
      signals.pool.receive({ ...input, isNew: input.isNew || signals.kept.isUnheard(input.signal) });
    else if (input.kind === "keepSignals") signals.kept.start(memory, input.epoch);
    else if (input.kind === "sendAhead") path.execution.ahead.setTerms(input);
    else if (input.kind === "redundancy") this.#onRedundancy(input, nowNs);
    else if (input.kind === "note") agents.notes.receive(input.from, input.note);
    else if (input.kind === "recovered") this.#isUp = true;
    else {
      this.#isUp = false;
      monitor.alerts.raise({ name: "busDown", subject: "bus", detail: input.detail, isOver: () => this.#isUp }, nowNs);
    }
  }

  #onRedundancy({ part, problem }: Extract<BusInput, { kind: "redundancy" }>, nowNs: Nanos): void {
    if (problem === null) this.#failing.delete(part);
    else {
      this.#failing.add(part);
      const isOver = (): boolean => !this.#failing.has(part);
      this.#desk.monitor.alerts.raise(
        { name: "redundancyLost", subject: part, detail: `no takeover is possible: ${problem}`, isOver },
        nowNs,
      );
    }
  }
}
