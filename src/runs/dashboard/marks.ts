import type { Alert } from "../../desk/monitor/alert-book.ts";
import type { KillOrigin } from "../../desk/monitor/kill-sources.ts";
import { isReleasedBy } from "../../desk/monitor/kill-switch.ts";
import { scopeText, scopeTitle } from "../../desk/monitor/scope-text.ts";
import type { FaultDirective } from "../../network/faults/fault.ts";
import { faultEndNs } from "../../network/faults/fault.ts";
import { type NetworkAlert, type NetworkAlerts, raisesAlert } from "../../network/faults/network-alerts.ts";
import type { Desk } from "../../desk-host/desk.ts";
import type { TwinStress } from "../../results/summary/twin-stresses.ts";
import type { Draft, HistoryTables } from "./history-tables.ts";
import type { MarkRow } from "./state.ts";
import { aboutOf } from "../../desk/model/agent-names.ts";
import { gradeText } from "../../desk/model/kill-grade.ts";
import type { Subject } from "../../desk/monitor/market-text.ts";

/** Keeps the spans of the timeline: kills, alerts, trading halts, network faults and a twin's stresses. */
export class Marks {
  readonly #table: HistoryTables["marks"];
  readonly #kernel: HistoryTables["kernel"];
  readonly #halts = new Map<string, Draft<MarkRow>>();
  /** Faults that have not begun, latest first. */
  #planned: FaultDirective[] = [];
  #faultsSeen = 0;
  readonly #faultEnds = new Map<Draft<MarkRow>, number>();
  /** Healing does not shorten these. */
  readonly #pauses = new WeakSet<Draft<MarkRow>>();
  readonly #stresses = new Map<TwinStress, Draft<MarkRow>>();
  readonly #changedAlerts = new Set<NetworkAlert>();
  readonly #alertRows = new Map<NetworkAlert, Draft<MarkRow>>();

  constructor({ marks, kernel }: HistoryTables) {
    this.#table = marks;
    this.#kernel = kernel;
  }

  watch(desk: Desk): void {
    const kills = new Map<Draft<MarkRow>, KillOrigin & { scope: string }>();
    desk.kill.listeners.add((entry) => {
      const scope = scopeText({ kind: entry.scope, name: entry.name });
      if (entry.kind === "killEngaged") {
        const { grade, by } = entry;
        const whom = desk.path.risk.desk.scopes.find(entry.scope, entry.name);
        const label = `${desk.name}: ${gradeText(grade)} ${whom === undefined ? scope : scopeTitle(whom)}, by ${by}`;
        kills.set(this.#table.add({ kind: "kill", label, ...aboutOf(whom ?? {}), endNs: null }), { scope, by, grade });
        return;
      }
      for (const [row, kill] of kills)
        if (kill.scope === scope && isReleasedBy(entry, kill) && kills.delete(row)) this.#end(row);
    });
    const alerts = new Map<Alert, Draft<MarkRow>>();
    desk.observers.add({
      onValued: () => {
        for (const alert of desk.monitor.alerts.active)
          if (!alerts.has(alert)) alerts.set(alert, this.#beginAlert(alert.kind.name, alert));
        for (const [alert, row] of alerts) if (alert.endedNs !== undefined && alerts.delete(alert)) this.#end(row);
      },
    });
  }

  /** A network's alerts change between two events. Their marks wait for `followAlerts`, so that an event shows them. */
  watchNetwork({ listeners }: NetworkAlerts): void {
    listeners.add((alert) => void this.#changedAlerts.add(alert));
  }

  followAlerts(): void {
    if (this.#changedAlerts.size === 0) return;
    for (const alert of this.#changedAlerts) {
      const row = this.#alertRows.get(alert) ?? this.#beginAlert(alert.alert, alert, alert.sinceNs);
      if (alert.endedNs === null) this.#alertRows.set(alert, row);
      else {
        this.#alertRows.delete(alert);
        this.#end(row, alert.endedNs);
      }
    }
    this.#changedAlerts.clear();
  }

  onPhase(market: string, phase: string): void {
    const row = this.#halts.get(market);
    if (phase === "halted") this.#halts.set(market, row ?? this.#begin("halt", `${market} halted`));
    else if (row !== undefined && this.#halts.delete(market)) this.#end(row);
  }

  /** @param faults every fault known so far; the list only grows */
  followFaults(faults: readonly FaultDirective[]): void {
    const { nowNs } = this.#kernel;
    if (faults.length > this.#faultsSeen) {
      this.#planned = [...this.#planned, ...faults.slice(this.#faultsSeen)].sort((a, b) => b.atNs - a.atNs);
      this.#faultsSeen = faults.length;
    }
    const ends = this.#faultEnds;
    for (let fault = this.#planned.at(-1); fault !== undefined && fault.atNs <= nowNs; fault = this.#planned.at(-1)) {
      this.#planned.pop();
      if (fault.kind === "heal") {
        for (const [row, endNs] of ends) if (!this.#pauses.has(row)) ends.set(row, Math.min(endNs, fault.atNs));
      } else {
        const mark = { kind: "fault", label: faultLabel(fault), endNs: null, hasAlert: raisesAlert(fault) } as const;
        const row = this.#table.add(mark, fault.atNs);
        ends.set(row, faultEndNs(fault));
        if (fault.kind === "pause") this.#pauses.add(row);
      }
    }
    for (const [row, endNs] of ends) if (endNs <= nowNs && ends.delete(row)) this.#end(row, endNs);
  }

  followStresses(stresses: readonly TwinStress[]): void {
    const { nowNs } = this.#kernel;
    for (const stress of stresses) {
      if (stress.fromNs > nowNs) continue;
      const row = this.#stresses.get(stress) ?? this.#begin("fault", stress.cause, stress.fromNs);
      this.#stresses.set(stress, row);
      if (row.endNs === null && stress.untilNs <= nowNs) this.#end(row, stress.untilNs);
    }
  }

  #begin(kind: MarkRow["kind"], label: string, timeNs?: number): Draft<MarkRow> {
    return this.#table.add({ kind, label, endNs: null }, timeNs);
  }

  #beginAlert(alert: string, about: Subject, timeNs?: number): Draft<MarkRow> {
    return this.#table.add({ kind: "alert", alert, label: about.subject, ...aboutOf(about), endNs: null }, timeNs);
  }

  #end(row: Draft<MarkRow>, endNs = this.#kernel.nowNs): void {
    row.endNs = endNs;
    this.#table.touch(row);
  }
}

function faultLabel(fault: FaultDirective): string {
  const names = "links" in fault ? fault.links.map((pair) => pair.join("–")) : "actors" in fault ? fault.actors : [];
  return `${fault.kind} ${names.slice(0, 3).join(", ")}${names.length > 3 ? ", …" : ""}`.trim();
}
