// A swarm's desk from its own file and from those of its members. Of two limits for one member, the stricter holds.
import type { LimitTexts, Swarm } from "../swarm-file.ts";
import { limitsOfSwarm, stricter } from "../swarm-limits.ts";
import type { Scoped, StatedDesk, StatedLimit } from "./stated-desk.ts";
import { limitsBeneath } from "./stated-limits.ts";
import { stricterLimit } from "./stricter-value.ts";

export interface SwarmWithLimits {
  /** Its members have all of their limits. */
  readonly swarm: Swarm;
  /** Those of the command line and of the swarm's file. */
  readonly limits: LimitTexts;
  /** The limits of the swarm's file that have given way. */
  readonly notes: readonly string[];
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
  const members = swarm.members.map((member, at) => {
    if (swarm.desk !== undefined)
      notes.push(...limitsBeneath({ file: `the member ${member.name}`, limits: member.limits }, byMember[at]).notes);
    const stated = statedBy(member.name);
    if (stated === undefined) return member;
    const own = Object.entries(limitsOfWhole(stated)).map(([name, value]): [string, typeof value] => [
      name,
      stricterLimit(name, byMember[at][name] ?? "none", value, stated.file),
    ]);
    return { ...member, limits: { ...member.limits, ...Object.fromEntries(own) } };
  });
  return { swarm: { ...swarm, members }, limits, notes };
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

/** What the file says of its portfolio now holds for its own strategy alone. */
export function asMember(stated: StatedDesk, name: string): StatedDesk {
  const owned = <Item extends Scoped>(item: Item): Item =>
    ["portfolio", "strategy"].includes(item.scope ?? "portfolio") ? { ...item, scope: "strategy", of: name } : item;
  const { kill, monitor } = stated.fields as {
    readonly kill?: readonly Scoped[];
    readonly monitor?: { readonly breakers?: readonly Scoped[] };
  };
  return {
    ...renamed(stated, name),
    limits: limitsOfWhole(stated),
    scopedLimits: stated.scopedLimits.filter((item) => !isOfWhole(item)).map(owned),
    fields: {
      ...stated.fields,
      kill: kill?.map(owned),
      monitor: monitor && { ...monitor, breakers: monitor.breakers?.map(owned) },
    },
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
