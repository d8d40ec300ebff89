import type { StructuredNote } from "../agents/send-note.ts";
import type { Nanos } from "../core/units.ts";
import type { ReceivedSignal } from "../desk/signal/pool/shared-signal-pool.ts";
import type { Desk } from "./desk.ts";

/** What enters a desk from its bus. It has been checked, and its times are the desk's own. */
export type BusInput =
  | ({ readonly kind: "signal" } & ReceivedSignal)
  | { readonly kind: "note"; readonly from: string; readonly note: StructuredNote }
  | { readonly kind: "outage"; readonly detail: string }
  | { readonly kind: "recovered" };

/** Routes the inputs from a desk's bus. */
export class BusInputs {
  readonly #desk: Pick<Desk, "signals" | "agents" | "monitor">;
  #isUp = true;

  constructor(desk: Pick<Desk, "signals" | "agents" | "monitor">) {
    this.#desk = desk;
  }

  take(input: BusInput, nowNs: Nanos): void {
    const { signals, agents, monitor } = this.#desk;
    if (input.kind === "signal") signals.pool.receive(input);
    else if (input.kind === "note") agents.notes.receive(input.from, input.note);
    else if (input.kind === "recovered") this.#isUp = true;
    else {
      this.#isUp = false;
      monitor.alerts.raise({ name: "busDown", subject: "bus", detail: input.detail, isOver: () => this.#isUp }, nowNs);
    }
  }
}
