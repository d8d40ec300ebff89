import type { Nanos } from "../../core/units.ts";
import { AlertBook } from "../../desk/monitor/alert-book.ts";
import type { Notification } from "../../desk/monitor/escalation.ts";
import { Escalation } from "../../desk/monitor/escalation.ts";
import type { DeskFolder } from "../desk/desk-folder.ts";
import { readHeartbeat } from "../desk/heartbeat.ts";
import { readEscalation } from "./escalation-file.ts";

/** Sends alerts for external halts by the desk's own rules, because the halted desk cannot. */
export class HaltAlerts {
  readonly #folder: DeskFolder;
  readonly #notify: (desk: string, notification: Notification) => void;
  readonly #alerts = new AlertBook();
  /** By the rules that held when the alert began; undefined where none lasts. */
  #escalation: Escalation | undefined;

  constructor(folder: DeskFolder, notify: (desk: string, notification: Notification) => void) {
    this.#folder = folder;
    this.#notify = notify;
  }

  /** @param epoch the one that was halted: the alert is over when a later one trades */
  raise(epoch: number, detail: string, nowNs: Nanos): void {
    if (this.#escalation === undefined) {
      const { desk, rules } = readEscalation(this.#folder);
      this.#escalation = new Escalation(rules, (notification) => this.#notify(desk, notification));
    }
    const isOver = (): boolean => (readHeartbeat(this.#folder)?.life ?? 0) > epoch;
    this.#alerts.raise({ name: "haltedByWatcher", subject: "portfolio", detail, isOver }, nowNs);
  }

  tick(nowNs: Nanos): void {
    this.#escalation?.tick(this.#alerts, nowNs);
    if (this.#alerts.activeCount === 0) this.#escalation = undefined;
  }
}
