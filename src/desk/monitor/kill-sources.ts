// Who has engaged a kill, and what follows from that for its effect and its end.
import type { KillGrade } from "../model/kill-grade.ts";

/** The source of a kill when the journal cannot be written. */
export const FAILING_JOURNAL = "journal";

/** The source of a kill when the desk's heartbeat has stopped. */
export const WATCHER = "watcher";

/** The source of a kill when the watcher finds that somebody has changed the journal. */
export const CHANGED_JOURNAL = "a changed journal";

/** The source of a kill when a venue has halted the desk's account. */
export const HALTING_VENUE = "venue";

/** The source of the halt with which a desk ends. */
export const SHUTDOWN = "shutdown";

/** Stands for any of the desk's own guards, in a kill that the latch has kept over a restart. */
export const OWN_GUARD = "the desk";

/** Follows the name of a person who has asked for silence. Theirs is the only halt that holds stops and hedges back. */
export const WITH_ALL_ORDERS = ", with --all-orders";

const OPERATOR = "operator";
const GUARDS_OUTSIDE = [WATCHER, FAILING_JOURNAL, "bus", SHUTDOWN, OWN_GUARD, CHANGED_JOURNAL] as const;

/**
 * External sources of a kill: an operator, a watchdog process, the latch on disk, left by an earlier epoch that
 * could write nothing else, and an outage of the bus. Messages name them by their place in this list.
 */
export const OUTSIDE_HANDS = [OPERATOR, ...GUARDS_OUTSIDE, `${OPERATOR}${WITH_ALL_ORDERS}`] as const;

const AUTOMATIC: ReadonlySet<string> = new Set([...GUARDS_OUTSIDE, "volatility halt", "full quarantine"]);

/** As much of a kill as tells it from the others of its scope. */
export interface KillOrigin {
  readonly grade: KillGrade;
  readonly by: string;
}

/** In the order in which `resume` ends the kills of one grade. */
const SOURCES = ["silence", "person", "guard", "passing", "shutdown"] as const;
type KillSource = (typeof SOURCES)[number];

/** A plain `resume` undoes a plain `kill`, so the halt comes first. */
const GRADES_IN_TURN: readonly KillGrade[] = ["halt", "flatten", "reduceOnly"];

export function sourceOf(kill: KillOrigin): KillSource {
  if (kill.by === SHUTDOWN) return "shutdown";
  if (isAutomatic(kill.by)) return isPassing(kill) ? "passing" : "guard";
  return kill.by.endsWith(WITH_ALL_ORDERS) ? "silence" : "person";
}

/** Whether no person has engaged a kill. */
export function isAutomatic(by: string): boolean {
  return AUTOMATIC.has(by) || by === HALTING_VENUE || by.startsWith("circuit breaker: ");
}

/** Whether a kill is for a fault that passes, after which the desk can go on without a person. */
export function isPassing({ grade, by }: KillOrigin): boolean {
  return grade === "halt" && (by === WATCHER || by === FAILING_JOURNAL);
}

/** Whether a kill ends the purchases that strategies are still trying. A shutdown or a passing fault only holds them back. */
export function endsPurchases({ grade, by }: KillOrigin): boolean {
  return grade === "flatten" || by === OWN_GUARD || !AUTOMATIC.has(by);
}

/** Whether a kill also ends the orders by which strategies close their positions themselves. */
export function isHaltByPerson({ grade, by }: KillOrigin): boolean {
  return grade === "halt" && !isAutomatic(by);
}

/** Whether two kills of one scope do the same, and end by the same release. */
export function areAlike(one: KillOrigin, other: KillOrigin): boolean {
  return one.grade === other.grade && sourceOf(one) === sourceOf(other);
}

/** The kill of a scope that a person's release ends. @param wanted what that person has said of it */
export function nextToRelease<Kill extends KillOrigin>(
  kills: readonly Kill[],
  wanted: { readonly grade?: KillGrade | undefined; readonly by?: string | undefined } = {},
): Kill | undefined {
  const rankOf = (kill: Kill): number =>
    Number(isPassing(kill)) * 100 + GRADES_IN_TURN.indexOf(kill.grade) * 10 + SOURCES.indexOf(sourceOf(kill));
  return kills
    .filter((kill) => kill.by !== SHUTDOWN)
    .filter((kill) => areAlike(kill, { grade: wanted.grade ?? kill.grade, by: wanted.by ?? kill.by }))
    .toSorted((a, b) => rankOf(a) - rankOf(b))
    .at(0);
}

/** The place in `OUTSIDE_HANDS` that stands for a kill's source. People have names, which a message has no room for. */
export function handOf(by: string): number {
  const standIn = by.endsWith(WITH_ALL_ORDERS) ? `${OPERATOR}${WITH_ALL_ORDERS}` : OPERATOR;
  const hands: readonly string[] = OUTSIDE_HANDS;
  if (hands.includes(by)) return hands.indexOf(by);
  return hands.indexOf(isAutomatic(by) ? OWN_GUARD : standIn);
}
