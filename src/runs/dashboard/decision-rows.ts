import type { DecisionEvent } from "../../agents/decision-event.ts";
import { applyStep, Prompts } from "../decisions/decision-record.ts";
import type { DecisionRecord } from "../decisions/decision-record.ts";
import type { HistoryTables } from "./history-tables.ts";
import { ROWS_MAX } from "./reduce.ts";
import type { DecisionRow } from "./state.ts";

/** A listener that turns the steps of AI traders' decisions and of advisers' questions into rows. */
export function decisionListener(desk: string | null, tables: HistoryTables): (step: DecisionEvent) => void {
  const records = new Map<string, DecisionRecord>();
  const rows = new Map<string, DecisionRow>();
  const prompts = new Prompts();
  return (step) => {
    const row = rows.get(step.decision);
    if (row === undefined && step.kind !== "begun") return;
    applyStep(records, prompts.addedTo(step));
    if (row !== undefined) return tables.decisions.touch(row);
    const record = Object.assign(records.get(step.decision) as DecisionRecord, { reason: "Not concluded yet." });
    rows.set(step.decision, tables.decisions.add({ desk, record }));
    if (rows.size <= ROWS_MAX.decisions) return;
    const [oldest] = rows.keys();
    rows.delete(oldest);
    records.delete(oldest);
  };
}
