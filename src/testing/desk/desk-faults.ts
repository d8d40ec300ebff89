import { rowsOf } from "../../desk/risk/scope.ts";
import type { DeskRig } from "./desk-rig.ts";
import { parentFaults } from "./parent-faults.ts";

/** Differences between the desk and its venues, once all orders are canceled and the line is healthy. */
export function deskFaults(rig: DeskRig): readonly string[] {
  const { path, halts, handedOver } = rig;
  const faults: string[] = [...venueFaults(rig), ...fillFaults(rig), ...parentFaults(rig), ...rig.differences];
  const { length } = path.execution.orders.working;
  if (length > 0) faults.push(`${length} orders are working still`);
  if (!rig.memory.isFaithful) faults.push("it came to something else than the desk whose journal it has read");
  if (path.risk.reservations.count > 0) faults.push("something is reserved for nothing");
  if (path.portfolio.quarantine.count > 0) faults.push("fills fit no order");
  for (const { durable, writtenAs, isUnwanted } of handedOver) {
    if (writtenAs > durable) faults.push(`an order left as entry ${writtenAs}, with ${durable} durable`);
    if (isUnwanted) faults.push("an order left that had been taken back");
  }
  // Nothing was ever wrong at the venues, so nothing may ever have looked wrong.
  for (const mismatch of halts) faults.push(`halted for ${mismatch.kind}`);
  return faults;
}

function venueFaults({ path, venues }: DeskRig): readonly string[] {
  const faults: string[] = [];
  const { exposure, health } = path.risk.desk;
  const { total } = rowsOf(path.roster);
  for (const [number, venue] of venues.entries()) {
    const resting = [...venue.orders.values()].filter(({ isDone }) => !isDone).length;
    if (resting > 0) faults.push(`${resting} orders rest at venue ${number}, and the desk holds them to be gone`);
    const ids = venue.submitted.map((order) => order.clientOrderId);
    if (new Set(ids).size < ids.length) faults.push(`an order was sent to venue ${number} twice`);
    for (const { market, lots } of venue.account().positions) {
      const ours = [path.portfolio.positions[market].lots, exposure.held(total, market)];
      if (ours.some((held) => held !== lots)) faults.push(`market ${market}: ${ours.join(" and ")}, not ${lots} lots`);
    }
    if (!health[number].isReconciled) faults.push(`venue ${number} is being reconciled for ever`);
  }
  return faults;
}

/** Fills of all attempts of an order never pass what was ordered, nor, while it is being replaced, the larger of both. */
function fillFaults({ journal }: DeskRig): readonly string[] {
  const orders = new Map<number, { qtyLots: number; filledLots: number; pendingLots: number }>();
  const faults: string[] = [];
  for (const { entry } of journal.entries) {
    if (entry.kind === "orderPlaced")
      orders.set(entry.plan.number, { qtyLots: entry.plan.qtyLots, filledLots: 0, pendingLots: 0 });
    const order = "order" in entry && typeof entry.order === "number" ? orders.get(entry.order) : undefined;
    if (order === undefined) continue;
    if (entry.kind === "replaceWanted") order.pendingLots = entry.replacement.qtyLots;
    if (entry.kind === "replaceEnded") {
      if (entry.outcome === "replaced") order.qtyLots = order.pendingLots;
      order.pendingLots = 0;
    }
    if (entry.kind !== "fillBooked") continue;
    order.filledLots += entry.fill.qtyLots;
    const tooMany = order.filledLots - Math.max(order.qtyLots, order.pendingLots);
    if (tooMany > 0) faults.push(`order ${entry.order} was filled ${tooMany} lots too far`);
  }
  return faults;
}
