import type { ExecutionAlarm } from "../model/alarm.ts";

/** How much an alert matters, the least first: good to know, look at it today, look at it now. */
export const SEVERITIES = ["notice", "warning", "critical"] as const;
export type Severity = (typeof SEVERITIES)[number];

type Row = readonly [severity: Severity, meaning: string];

const table = {
  orderUnknown: ["critical", "A venue does not report an order's status despite repeated queries."],
  fillsMissing: ["warning", "A venue has filled more of an order than it has reported to the desk."],
  venueExcluded: ["critical", "A venue has refused or lost so many orders in a row that routes avoid it."],
  haltedByVenue: ["critical", "A venue has halted the desk's account: the desk sends nothing there any more."],
  agentFailed: ["critical", "An agent has thrown: its orders are canceled, and it is restarted, or stays out."],
  exitBlocked: ["critical", "A stop, a flatten or a reduce-only order cannot close a position."],
  stopNotResting: ["warning", "A position's stop does not rest at the exchange, so it holds only while the desk runs."],
  stopWaits: ["notice", "Agents are on both sides of a contract, so a stop waits at the desk, wholly or in part."],
  lotsWithoutStop: ["warning", "A position's stop covers only a part of it."],
  unhedged: ["critical", "One leg of a hedged pair has not followed the other in time, so the excess is closed."],
  hedgeWaits: ["warning", "One leg of a hedged pair cannot trade, so the other leg's orders and stops wait."],
  liquidationNear: ["critical", "A leg of a hedged pair is within 15% of its liquidation price."],
  orderGivenUp: ["warning", "A strategy's order was not carried out in full, and is not tried again."],
  accountChanged: ["warning", "A trade by hand, a withdrawal or the exchange has closed lots of an agent."],
  positionRemains: [
    "warning",
    "Someone has canceled a position's exit and sold its size by hand, which has not closed it.",
  ],
  balanceMoved: ["notice", "Others have changed a balance of a shared account. The desk has booked it, and trades on."],
  budgetUncovered: ["warning", "A shared account has less money than the desk's budget counts on."],
  tradeInDoubt: ["critical", "A broker has changed a trade, or one cannot be booked: a position may have no stop."],
  dustLeft: ["notice", "The rest of a position is too small to sell, and stays in the account."],
  strayEvent: ["warning", "A venue reports an order that the desk does not know."],
  fillQuarantined: ["critical", "Fills match no order of the desk and have not been claimed."],
  fillsRefused: ["critical", "So many fills fit no order that no more are kept: the desk has halted itself."],
  reconciliationHalted: ["critical", "A venue's account differs from the desk's, so there is no new risk there."],
  unknownPast: ["critical", "An exchange has orders under the desk's name that its journal does not know."],
  keyRefused: ["critical", "An exchange refuses the desk's key, so neither entries nor exits get through."],
  venueSilent: ["critical", "A venue has sent no account snapshot for too long."],
  feedStale: ["warning", "A market has sent no price for too long."],
  feedDegraded: ["warning", "A market's data has gaps, rejects or lag beyond its limits."],
  providerDown: ["warning", "The connection to a provider of market data is lost."],
  providerDegraded: ["warning", "A provider's gaps, rejects or delays have passed their limits, though it delivers."],
  feedFailedOver: ["warning", "A venue's market data comes from another provider than the one that is preferred."],
  bookLost: ["notice", "A book has a sequence gap, and a snapshot was requested."],
  tradesMissed: ["warning", "No provider has delivered some public trades."],
  deskBehind: ["warning", "The desk's timers fire late: it is overloaded."],
  lossNearLimit: ["warning", "A loss has used up four fifths of its limit."],
  lossLimitReached: ["critical", "A loss has reached its limit: the scope may only reduce positions."],
  marginCall: ["critical", "Equity has fallen below the maintenance margin: the desk closes a position."],
  expiryNear: ["warning", "The desk holds an instrument whose last day ends within five days."],
  splitNear: ["warning", "The desk holds an instrument that splits within five days."],
  breakerTripped: ["critical", "A circuit breaker has engaged the kill switch, which holds until it is released."],
  volatilityHalt: ["warning", "A price has moved so far in a short time that its trading pauses."],
  strategySwitched: ["warning", "A strategy has not met its criteria, and is off or in shadow now."],
  modelFailing: ["warning", "An AI trader's decision has failed, or an adviser's model gave no usable answer."],
  modelDown: ["critical", "An AI trader's model has failed its probe, or keeps failing, so that it opens nothing."],
  modelClosing: ["critical", "An AI trader's model has failed for so long that its positions are closed."],
  modelBudgetLow: ["warning", "Four fifths of a model's daily budget are spent, or an AI trader must wait for it."],
  ownDataStale: ["warning", "A column of your own data has had no new row for too long."],
  ownDataBroken: ["warning", "A column of your own data cannot be read, and keeps its last good values."],
  skillDecayed: ["warning", "A trained model does clearly worse than a constant forecast, or lacks a feature."],
  journalBehind: ["warning", "The disk is slow: orders wait too long for the journal."],
  journalFailing: ["critical", "The journal cannot be written: the desk has halted itself."],
  busDown: ["warning", "The bus, or a desk that this one needs, has been away for longer than its limit."],
  redundancyLost: ["critical", "The standby or the lease's Redis has failed, so no other host could take over."],
  killEngaged: ["critical", "The kill switch has been engaged."],
  haltedByWatcher: ["critical", "The desk hung, was gone, or its journal was changed: its watcher has halted it."],
  killUnfinished: ["critical", "Orders that a kill should have canceled are still working, or their state is unknown."],
} as const satisfies Readonly<Record<string, Row>> & Readonly<Record<ExecutionAlarm["kind"], Row>>;

export type AlertName = keyof typeof table;

export interface AlertKind {
  readonly name: AlertName;
  readonly severity: Severity;
  readonly meaning: string;
  /** The runbook's path from the project's root. */
  readonly runbook: string;
}

/** All alerts of a desk. Their table in the docs is made from them, and a test looks for the page of each. */
export const ALERT_KINDS: readonly AlertKind[] = Object.entries<Row>(table).map(([name, [severity, meaning]]) => ({
  name: name as AlertName,
  severity,
  meaning,
  runbook: `docs/runbooks/${name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}.md`,
}));

const byName = new Map(ALERT_KINDS.map((kind) => [kind.name, kind]));

export function alertKind(name: AlertName): AlertKind {
  return byName.get(name) as AlertKind;
}

export function isAsSevere(severity: Severity, least: Severity): boolean {
  return SEVERITIES.indexOf(severity) >= SEVERITIES.indexOf(least);
}
