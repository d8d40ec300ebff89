// Where a desk is less guarded than another, in words for the start.
import { formatDuration } from "../../../core/duration.ts";
import { DEFAULT_INGEST_POLICY } from "../../../desk/ingest/ingest-policy.ts";
import { LIMITS, LOSS_LIMITS } from "../../../desk/model/limits.ts";
import { RECOVERIES_MAX } from "../../../desk/monitor/passing-halts.ts";
import { limitValue } from "../../../world/desk/limit-value.ts";
import { supervision } from "../../../world/scenario/desk-supervision-schema.ts";
import type { DeskSpec, LimitSpec } from "../../../world/scenario/desk-schema.ts";

/** Enough to compare any two amounts that a person writes. */
const DECIMALS = 8;

/** @param usual the same desk without what its files say */
export function loosenedGuards(usual: DeskSpec, desk: DeskSpec): string[] {
  const found = [...loosenedLimits(usual, desk), ...loosenedLater(desk)];
  const compare = (path: string, before: number, now: number, show: (value: number) => string = String): void => {
    if (now > before) found.push(`${path} from ${show(before)} to ${show(now)}`);
  };
  for (const { venue, maxAge } of desk.feeds) {
    const before = usual.feeds.find((feed) => feed.venue === venue)?.maxAge ?? DEFAULT_INGEST_POLICY.ageNsMax;
    compare(`the maxAge of ${venue}'s feed`, before, maxAge, formatDuration);
  }
  compare("reconcileEvery", usual.reconcileEvery, desk.reconcileEvery, formatDuration);
  compare("recoveriesMax", usual.recoveriesMax ?? RECOVERIES_MAX, desk.recoveriesMax ?? RECOVERIES_MAX);
  for (const [name, before] of Object.entries(usual.monitor.health))
    compare(`monitor.health.${name}`, before, Reflect.get(desk.monitor.health, name) as number, formatDuration);
  for (const [name, before] of Object.entries(usual.reconciliation))
    if (before === "halt" && Reflect.get(desk.reconciliation, name) !== before)
      found.push(`reconciliation.${name}: the desk believes the exchange, and does not halt`);

  const restarts = supervision.parse({});
  compare("supervise.failures", restarts.failures, desk.supervise?.failures ?? 0);
  if (desk.supervise?.orders === "keep") found.push("supervise.orders: the orders of a strategy that fails stay");
  if (desk.stops === "desk") found.push("stops: they wait at the desk, and protect nothing while it is down");
  if (desk.deadManSwitch !== usual.deadManSwitch && desk.deadManSwitch === "never")
    found.push("deadManSwitch: the exchange cancels nothing if the desk dies");
  if (desk.deadManSwitch !== usual.deadManSwitch && desk.deadManSwitch === "always")
    found.push("deadManSwitch: if the desk dies, the exchange also cancels its stops and other people's orders");
  for (const { grade, at } of desk.kill)
    if (grade === "release")
      found.push(`kill: the switch is released at ${formatDuration(at)}, whoever has engaged it`);
  for (const { name, switches } of desk.strategies)
    for (const { to, at } of switches)
      if (to === "enabled")
        found.push(`switches: ${name} is enabled at ${formatDuration(at)}, whatever has stopped it`);
  return found;
}

/** Whether a change of a desk weakens any of its guards. */
export function loosens(before: DeskSpec, after: DeskSpec): boolean {
  const known = loosenedGuards(before, before);
  return loosenedGuards(before, after).some((text) => !known.includes(text));
}

/** The limits of `usual` that the desk lacks or has raised, from its start on. */
export function loosenedLimits(usual: DeskSpec, desk: DeskSpec): string[] {
  const atStart = ({ limits }: DeskSpec): LimitSpec[] => limits.filter(({ at }) => at === undefined);
  const found = atStart(usual).flatMap((before) => {
    const rivals = atStart(desk).filter((limit) => isSameLimit(limit, before));
    const isKept = rivals.some((limit) => !isLooser(limit, before, desk));
    return isKept || !isMaximum(before) ? [] : changeText(before, rivals.at(0)?.value ?? "none");
  });
  const holding = desk.limits.filter((limit) => mayHold(limit) && !usual.limits.some((other) => mayHold(other)));
  return [...found, ...holding.map(({ of }) => `mayHold of ${of}: positions outlast the trading window`)];
}

/** Timed changes that raise or lift the limit which holds until then. */
function loosenedLater(desk: DeskSpec): string[] {
  const inTurn = desk.limits.toSorted((a, b) => (a.at ?? -1) - (b.at ?? -1));
  return inTurn.flatMap((change, place) => {
    const before = inTurn
      .slice(0, place)
      .findLast((limit) => isSameLimit(limit, change) && limit.limit === change.limit);
    if (change.at === undefined || before === undefined || !isLooser(change, before, desk)) return [];
    return `${changeText(before, change.value)} at ${formatDuration(change.at)}`;
  });
}

function changeText({ limit, of, value }: LimitSpec, to: LimitSpec["value"]): string {
  return `${lossOf(limit)?.money ?? limit} of ${of} from ${value} to ${to}`;
}

function isSameLimit(one: LimitSpec, other: LimitSpec): boolean {
  const isSameKind = (lossOf(one.limit) ?? one.limit) === (lossOf(other.limit) ?? other.limit);
  return isSameKind && one.scope === other.scope && one.of === other.of;
}

/** Any change of a limit that is no maximum may loosen it. */
function isLooser(limit: LimitSpec, than: LimitSpec, desk: DeskSpec): boolean {
  return isMaximum(limit) ? sizeOf(limit, desk) > sizeOf(than, desk) : limit.value !== than.value;
}

/** A loss in percent counts as that share of the budget. */
function sizeOf({ limit, value }: LimitSpec, { budget = 0 }: DeskSpec): number {
  const unit = LIMITS.find(({ name }) => name === limit)?.unit ?? "count";
  const size = limitValue(unit, value, DECIMALS) ?? Infinity;
  return lossOf(limit)?.share === limit ? Math.round(size * budget * 10 ** (DECIMALS - 6)) : size;
}

function isMaximum({ limit }: LimitSpec): boolean {
  return limit.endsWith("Max");
}

function mayHold({ limit, value }: LimitSpec): boolean {
  return limit === "mayHold" && value === true;
}

function lossOf(limit: string): (typeof LOSS_LIMITS)[keyof typeof LOSS_LIMITS] | undefined {
  return Object.values(LOSS_LIMITS).find(({ money, share }) => limit === money || limit === share);
}
