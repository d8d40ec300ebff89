import type { Lots } from "../../core/units.ts";
import { parseClientOrderId } from "../../desk/execution/client-order-id.ts";
import type { DeskRig } from "./desk-rig.ts";

/** A parent order's fills at the venues, over all epochs. */
interface Filled {
  lots: Lots;
  tickLots: number;
}

/**
 * What is wrong with a desk's large orders when their time is over and the venues were willing: each that was not
 * canceled must be filled whole and no further, and be reported as the venues have it. Empty where nothing is.
 */
export function parentFaults({ journal, venues, reports }: DeskRig): readonly string[] {
  const parentOf = new Map<number, number>();
  const filled = new Map<number, Filled>();
  const canceled = new Set<number>();
  const faults: string[] = [];
  for (const { entry } of journal.entries) {
    if (entry.kind === "parentHeld") filled.set(entry.number, { lots: 0, tickLots: 0 });
    else if (entry.kind === "parentCanceled") canceled.add(entry.number);
    else if (entry.kind === "orderPlaced" && entry.plan.parent !== undefined) {
      const { number, parent } = entry.plan;
      parentOf.set(number, parent);
      if (canceled.has(parent)) faults.push(`large order ${parent} went on after it had been canceled`);
    }
  }
  for (const { clientOrderId, qtyLots, priceTicks } of venues.flatMap(({ fills }) => fills)) {
    const order = parseClientOrderId("desk", clientOrderId)?.order ?? 0;
    const parent = filled.get(parentOf.get(order) ?? 0);
    if (parent === undefined) continue;
    parent.lots += qtyLots;
    parent.tickLots += qtyLots * priceTicks;
  }
  for (const { entry } of journal.entries) {
    if (entry.kind !== "parentHeld") continue;
    const { number, plan } = entry;
    const { lots, tickLots } = filled.get(number) ?? { lots: 0, tickLots: 0 };
    const { qtyLots } = plan;
    if (lots > qtyLots || (lots < qtyLots && !canceled.has(number)))
      faults.push(`large order ${number} was filled ${lots} of ${qtyLots} lots`);
    const report = reports.get(number);
    // A desk that crashes right after a parent order ends has not reported it.
    if (report === undefined) continue;
    if (report.filledLots !== lots || report.averageTicks !== (lots === 0 ? 0 : tickLots / lots))
      faults.push(`large order ${number} is reported with ${report.filledLots} lots at ${report.averageTicks}`);
    if (report.arrivalTicks !== 100) faults.push(`large order ${number} is measured from ${report.arrivalTicks}`);
  }
  return faults;
}
