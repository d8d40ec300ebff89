/** The last month that each model was trained on. From platform.claude.com, December 2026. */
const KNOWLEDGE_ENDS: ReadonlyMap<string, string> = new Map([
  ["claude-haiku-5-5", "2026-06"],
  ["claude-sonnet-5-6", "2026-10"],
  ["claude-opus-5-6", "2026-10"],
  ["claude-fable-5-2", "2026-06"],
]);

/** Powers of ten would keep a price's digits, and odd factors would give ticks that a model often misses. */
const DIVISORS = [20, 25, 40, 50] as const;
/** About thirty years, which moves recordings past every model's knowledge. */
const SHIFT_WEEKS_MIN = 1_570;

/** The recording that a run plays. */
export interface History {
  /** Time of its first row in ISO 8601, UTC; undefined if the desk was not told. */
  readonly startsAt: string | undefined;
  readonly speed: number;
  readonly disguise: Disguise | undefined;
}

/** How an anonymised run appears to a model. Amounts of money stay true, so limits and costs keep their meaning. */
export interface Disguise {
  /** Aliases of symbols, assets and venues. */
  readonly names: readonly (readonly [name: string, alias: string])[];
  /** Whole weeks, so that weekdays and trading hours still make sense. */
  readonly shiftDays: number;
  /** Prices are divided by it and quantities multiplied. It divides 1000. */
  readonly divisor: number;
}

/** Whether a model may remember the recording that it trades. */
export interface HistoryStamp {
  readonly isContaminated: boolean;
  readonly isAnonymised: boolean;
  /** A day and a month; null if unknown. */
  readonly dataFrom: string | null;
  readonly knowledgeEnds: string | null;
}

/** A run is clean only if its data is known to begin after the model's knowledge ends. */
export function historyStamp(
  model: { readonly name: string; readonly knowledgeEnds?: string | undefined },
  { startsAt, disguise }: History,
): HistoryStamp {
  const knowledgeEnds = KNOWLEDGE_ENDS.get(model.name) ?? model.knowledgeEnds ?? null;
  const dataFrom = startsAt?.slice(0, 10) ?? null;
  const isContaminated = knowledgeEnds === null || dataFrom === null || dataFrom.slice(0, 7) <= knowledgeEnds;
  return { isContaminated, isAnonymised: disguise !== undefined, dataFrom, knowledgeEnds };
}

/** @param names by the prefix of their aliases; a name that occurs twice keeps its first alias */
export function disguiseOf(seed: number, names: Readonly<Record<string, readonly string[]>>): Disguise {
  const aliases = new Map<string, string>();
  for (const [prefix, list] of Object.entries(names))
    for (const [index, name] of [...new Set(list)].entries())
      if (!aliases.has(name)) aliases.set(name, `${prefix}${index + 1}`);
  return {
    names: [...aliases],
    shiftDays: 7 * (SHIFT_WEEKS_MIN + (((seed % 521) * 137) % 521)),
    divisor: DIVISORS[seed % DIVISORS.length],
  };
}

/** Replaces names that stand as whole words. Short ones must match in case, since "A" and "ON" are symbols too. */
export function withAliases(text: string, { names }: Disguise): string {
  const longestFirst = names.toSorted(([a], [b]) => b.length - a.length);
  const choices = longestFirst.map(([name]) => name.replaceAll(/\W/g, String.raw`\$&`)).join("|");
  return text.replaceAll(new RegExp(`(?<![a-z])(?:${choices})(?![a-z])`, "gi"), (found) => {
    const isFound = (name: string): boolean =>
      name.length > 2 ? name.toLowerCase() === found.toLowerCase() : name === found;
    return names.find(([name]) => isFound(name))?.[1] ?? found;
  });
}
