import { labelText, marketText, quantityText } from "../format.ts";
import { useFlight } from "../session/flight.ts";
import type { DecisionRow, IntentRow, RunInfo } from "../../src/runs/dashboard/state.ts";
import { useMemo } from "react";
import { type OrderStep, orderSteps } from "../../src/runs/decisions/question-parts.ts";
import { askerText, STRATEGY } from "../../src/runs/dashboard/order-asker.ts";

/** An AI trader's decision or an adviser's answer with the orders that it made, or a single order of any agent. */
export interface DecisionEntry {
  readonly key: string;
  readonly agent: string;
  readonly timeNs: number;
  readonly event: number;
  readonly intents: IntentRow[];
  /** Set if its orders, should it have any, are older than those that the page holds. */
  readonly lacksOrders?: boolean;
  readonly record?: DecisionRow["record"];
}

/** The decisions of the selected desk and of agents without one up to the moment shown, newest first. */
export function useEntries(showsOrder?: (intent: IntentRow) => boolean): DecisionEntry[] {
  const {
    history: { decisions, intents },
    desk,
    run,
  } = useFlight();
  const name = desk?.name;
  return useMemo(() => {
    const entries: DecisionEntry[] = decisions
      .filter((row) => row.desk === null || row.desk === name)
      .map(({ id, timeNs, event, record }) => ({
        key: `ai-${id}`,
        agent: record.agent,
        timeNs,
        event,
        record,
        lacksOrders: record.calls.length > 0 && intents.length > 0 && intents[0].id > 0 && event < intents[0].event,
        intents: [],
      }));
    const ofTraders = entries.filter(({ record }) => record?.adviser === undefined);
    const byAgent = Map.groupBy(ofTraders, ({ agent }) => agent);
    const questionOf = questionFinder(run, entries);
    for (const intent of intents) {
      if (intent.desk !== null && intent.desk !== name) continue;
      const { id, agent, timeNs, event } = intent;
      // A flatten may come while a model is deciding.
      const isOwn = (intent.askedBy ?? STRATEGY) === STRATEGY;
      const owner = isOwn ? byAgent.get(agent)?.findLast((entry) => entry.timeNs <= timeNs) : undefined;
      const question = questionOf(intent);
      if (question !== undefined) question.intents.push(intent);
      else if (owner !== undefined && timeNs <= owner.timeNs + (owner.record?.latencyNs ?? Infinity))
        owner.intents.push(intent);
      else if (showsOrder?.(intent) !== false)
        entries.push({ key: `order-${id}`, agent, timeNs, event, intents: [intent] });
    }
    return entries.sort((a, b) => a.event - b.event || a.timeNs - b.timeNs).reverse();
  }, [run, decisions, intents, name, showsOrder]);
}

/** Finds the question whose answer has sent an order. */
function questionFinder(
  run: RunInfo,
  entries: readonly DecisionEntry[],
): (intent: IntentRow) => DecisionEntry | undefined {
  // A backtest shows the agents of all symbols under one name.
  const keyOf = (agent: string, symbol: string, orderId: number | undefined): string =>
    `${run.isOnBars === true ? symbol : agent} ${orderId}`;
  const sent = entries.flatMap((entry) => ordersOf(entry).map((order) => ({ entry, order })));
  if (sent.length === 0) return () => undefined;
  const byOrder = Map.groupBy(sent, ({ entry, order }) => keyOf(entry.agent, order.symbol, order.orderId));
  return ({ agent, market, orderId, side, event }) => {
    const candidates = byOrder.get(keyOf(agent, run.markets[market].symbol, orderId));
    return candidates?.findLast(({ entry, order }) => order.side === side && entry.event <= event)?.entry;
  };
}

/** What the record of a question says about its orders. A swarm's backtest has no intents, but it has these. */
export function ordersOf({ record }: DecisionEntry): OrderStep[] {
  return record === undefined ? [] : orderSteps(record);
}

export function intentText(run: RunInfo, { side, market, lots, isShadow }: IntentRow): string {
  return `${labelText(side)} ${quantityText(run, market, lots)} ${marketText(run, market)}${isShadow ? " in shadow" : ""}`;
}

export function entryTitle(run: RunInfo, entry: DecisionEntry): string {
  const { intents, record, lacksOrders } = entry;
  if (record?.adviser !== undefined && intents.length === 0) {
    const order = ordersOf(entry).at(0);
    if (order !== undefined) return [labelText(order.side), order.qty ?? [], order.symbol].flat().join(" ");
    return record.status === "unfinished" ? "No answer yet" : "No order";
  }
  if (lacksOrders) return "Earlier decision";
  if (intents.length > 0) return intentText(run, intents[0]);
  if (record?.status === "unfinished") return "Deciding";
  return record?.status === "abstained" ? "Abstained" : "No order";
}

export function entryReason({ intents, record }: DecisionEntry): string {
  if (record === undefined) {
    const { rule, heard, askedBy = STRATEGY } = intents[0];
    const asker = askedBy === STRATEGY ? [] : [`by ${askerText(askedBy)}`];
    const why = rule === null ? (heard === undefined ? [] : [`heard: ${heard}`]) : [labelText(rule)];
    return [...asker, ...why].join(": ");
  }
  if (record.adviser !== undefined)
    return `${record.adviser}: ${record.status === "unfinished" ? "asked" : record.reason}`;
  return record.status === "unfinished" ? "The model has not concluded." : record.reason;
}

export function refusalOf({ intents }: DecisionEntry): IntentRow | undefined {
  return intents.find(({ verdict }) => verdict !== "allowed");
}
