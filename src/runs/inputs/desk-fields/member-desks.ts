// A swarm's desk from its own file and from those of its members. A member's file speaks only for that member.
import type { LimitTexts, Swarm } from "../swarm-file.ts";
import { limitsOfSwarm, stricter } from "../swarm-limits.ts";
import { type Fields, leavesOf } from "./merged-fields.ts";
import type { Scoped, StatedDesk, StatedLimit } from "./stated-desk.ts";
import { limitsBeneath } from "./stated-limits.ts";

export interface SwarmWithLimits {
  /** Its members have all of their limits. */
  readonly swarm: Swarm;
  /** Those of the command line and of the swarm's file. */
  readonly limits: LimitTexts;
  /** The limits of the swarm's file that have given way. */
  readonly notes: readonly string[];
  /** The same for the members' own files. */
  readonly memberNotes: readonly string[];
}

/**
 * @param given the limits of the command line
 * @param statedBy what a member's own file says
 * @throws {UserError} for a limit that a swarm cannot divide
 */
export function withStatedLimits(
  swarm: Swarm,
  given: LimitTexts,
  statedBy: (member: string) => StatedDesk | undefined,
): SwarmWithLimits {
  const ofFile = limitsBeneath(swarm.desk ?? { file: "", limits: {} }, given);
  limitsOfSwarm(swarm, ofFile.limits, `${swarm.desk?.file}: desk.limits.`);
  const limits = { ...ofFile.limits, ...given };
  const { byMember } = limitsOfSwarm(swarm, limits);
  const notes = [...ofFile.notes];
  const memberNotes: string[] = [];
  const members = swarm.members.map((member, at) => {
    if (swarm.desk !== undefined)
      notes.push(...limitsBeneath({ file: `the member ${member.name}`, limits: member.limits }, byMember[at]).notes);
    const stated = statedBy(member.name);
    if (stated === undefined) return member;
    const own = limitsBeneath(asMember(stated, member.name).stated, byMember[at]);
    memberNotes.push(...own.notes);
    return { ...member, limits: { ...own.limits, ...member.limits } };
  });
  return { swarm: { ...swarm, members }, limits, notes, memberNotes };
}

/** The file's one strategy under the name that it has on the desk. */
export function renamed(stated: StatedDesk, name: string): StatedDesk {
  const own = <Item extends Scoped>(item: Item): Item => (item.scope === "strategy" ? { ...item, of: name } : item);
  const monitor = stated.fields["monitor"] as { readonly breakers?: readonly Scoped[] } | undefined;
  return {
    ...stated,
    scopedLimits: stated.scopedLimits.map(own),
    strategies: new Map(Array.from(stated.strategies.values(), (fields) => [name, fields])),
    fields: { ...stated.fields, monitor: monitor && { ...monitor, breakers: monitor.breakers?.map(own) } },
  };
}

/** What was said of its whole desk now holds for the member alone. @returns also the paths for which that cannot be */
export function asMember(stated: StatedDesk, name: string): { stated: StatedDesk; leftOut: string[] } {
  const isOwn = ({ scope = "portfolio" }: Scoped): boolean => scope === "portfolio" || scope === "strategy";
  const owned = <Item extends Scoped>(items: readonly Item[]): Item[] =>
    items.filter(isOwn).map((item) => ({ ...item, scope: "strategy", of: name }));
  const { monitor, ...others } = stated.fields;
  const { breakers = [], ...ofMonitor } = (monitor ?? {}) as Fields & { readonly breakers?: readonly Scoped[] };
  const leftOut = [
    ...stated.scopedLimits.filter((item) => !isOwn(item)).map((item) => scopedLimitText(item)),
    ...breakers.flatMap((breaker, at) => (isOwn(breaker) ? [] : `monitor.breakers[${at}]`)),
    ...[...leavesOf(ofMonitor, "monitor."), ...leavesOf(others)].map(([path]) => path),
  ];
  const ownBreakers = owned(breakers);
  return {
    stated: {
      ...renamed(stated, name),
      limits: limitsOfWhole(stated),
      scopedLimits: owned(stated.scopedLimits).filter(({ at }) => at !== undefined),
      fields: ownBreakers.length === 0 ? {} : { monitor: { breakers: ownBreakers } },
    },
    leftOut,
  };
}

/** A lone strategy is its desk's whole portfolio, so the limits of both scopes bound the same trades. */
export function limitsOfWhole({ limits, scopedLimits }: StatedDesk): LimitTexts {
  const all = { ...limits };
  for (const { limit, value } of scopedLimits.filter((item) => isOfWhole(item)))
    all[limit] = limit in all && all[limit] !== "none" ? stricter(limit, all[limit], value) : value;
  return all;
}

export function isOfWhole({ scope, at }: StatedLimit): boolean {
  return scope === "portfolio" && at === undefined;
}

/** Such as `limits.collarMax of BTCUSDT at 2h`. */
export function scopedLimitText({ scope, of = scope, limit, at }: StatedLimit): string {
  return `limits.${limit} of ${of}${at === undefined ? "" : ` at ${at}`}`;
}
