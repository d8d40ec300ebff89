// Finds the slowest variant's start before a search is run, so that no variant has to run twice.
import { assert } from "../../core/assert.ts";
import type { LateStart } from "../engine/fair-start.ts";
import type { WarmUpNeeds } from "../engine/warm-up-probe.ts";
import { inParallel, type Lane } from "./lanes.ts";
import type { Failure, RunTask } from "./run-variant.ts";
import type { WarmUpAnswer, WarmUpTask } from "./warm-up-tasks.ts";

const VARIANTS_PER_TASK = 16;
/** While the slowest keep failing, one more is tried at a time for so many failures. */
const FAILURES_PER_EXTRA = 8;
/** Every variant may be probed if the warm-up is at most this share of the data. */
const CHEAP_SHARE = 0.15;

type Parameters = RunTask["parameters"];

/** The end of a warm-up, and whose it is. */
export interface Start extends LateStart {
  readonly parameters: Parameters;
}

/** What finding the start takes from a search. Variants go by their places in the list. */
export interface StartSearch {
  readonly variants: readonly Parameters[];
  readonly seed: number;
  readonly lanes: readonly Lane[];
  /** Of the data. */
  readonly firstMs: number;
  readonly endMs: number;
  /** False if a handler may call a paid service by itself. */
  readonly mayProbe: boolean;
  readonly ask: (task: WarmUpTask, lane: Lane) => Promise<WarmUpAnswer>;
  /** Runs a variant from the first bar on, where a probe cannot tell. */
  readonly runWhole: (at: number, lane: Lane) => Promise<Probed>;
  /** Runs variants from a start. @returns for each, whether it has ended without a failure on any seed */
  readonly runFrom: (start: Start, places: readonly number[]) => Promise<boolean[]>;
  /** Hears of a variant that fails before it is warm, which therefore needs no run on that seed. */
  readonly onFailure: (at: number, failure: Failure) => void;
  readonly onDeclared?: ((done: number, total: number) => void) | undefined;
}

type Probed = { readonly lateStart?: LateStart | undefined } | Failure;

interface Candidate {
  readonly at: number;
  readonly needs: WarmUpNeeds;
  probed?: Probed;
}

/**
 * A variant that needs no more bars of any kind than another cannot be slower, so only the few others are played until they
 * are warm. A variant that fails does not hold the others back, so the slowest is then run to its end.
 * @returns undefined if no warm-up moves the start
 */
export async function findCommonStart(search: StartSearch): Promise<Start | undefined> {
  let left = await slowestFirst(search);
  const all = left.length;
  while (left.length > 0) {
    const width = 1 + Math.floor((all - left.length) / FAILURES_PER_EXTRA);
    let failed = await probe([...left.slice(0, width), ...unsurpassed(left)], search);
    if (failed.size === 0 && search.mayProbe && isCheap(latestFirst(left, search).at(0)?.start, search)) {
      const undeclared = left.filter(({ needs }) => needs.waitsForCode);
      failed = await probe(undeclared, search);
    }
    if (failed.size === 0) {
      const latest = latestFirst(left, search).slice(0, width);
      if (latest.length === 0) return undefined;
      const places = latest.map(({ at }) => at);
      const haveEnded = await search.runFrom(latest[0].start, places);
      if (haveEnded[0]) return latest[0].start;
      failed = new Set(places.filter((_, index) => !haveEnded[index]));
    }
    left = left.filter(({ at }) => !failed.has(at));
  }
  return undefined;
}

/**
 * Some variants warm up anew wherever they start, as one does that averages what another member of its swarm plots.
 * @returns where the last of these is warm if they start at `start`; undefined if probes cannot tell
 */
export async function nextStart(start: Start, search: StartSearch): Promise<Start | undefined> {
  const { variants, seed, lanes } = search;
  if (!search.mayProbe) return undefined;
  const answers = await inParallel(lanes, variants, (startOf, lane) =>
    search.ask({ startOf, seed, fromMs: start.fromMs }, lane),
  );
  let latest = start;
  for (const [at, answer] of answers.entries()) {
    if (!("isKnown" in answer)) continue;
    if (!answer.isKnown) return undefined;
    const { lateStart = start } = answer;
    if (lateStart.fromMs > latest.fromMs) latest = { ...lateStart, parameters: variants[at] };
  }
  return latest;
}

/** The variants that need a warm-up. None comes after one that it surpasses. */
async function slowestFirst(search: StartSearch): Promise<Candidate[]> {
  const { variants, lanes, onDeclared } = search;
  const groups = Map.groupBy(variants.keys(), (at) => Math.floor(at / VARIANTS_PER_TASK));
  let done = 0;
  const declared = await inParallel(lanes, [...groups.values()], async (places, lane) => {
    const candidates = await declare(places, lane, search);
    done += places.length;
    onDeclared?.(done, variants.length);
    return candidates;
  });
  const sumOf = ({ needs }: Candidate): number => Object.values(needs.bars).reduce((sum, count) => sum + count, 0);
  const waiting = declared.flat().filter((candidate) => sumOf(candidate) > 0);
  return waiting.sort((a, b) => sumOf(b) - sumOf(a) || b.at - a.at);
}

/** Leaves out the variants that cannot be made. */
async function declare(places: readonly number[], lane: Lane, search: StartSearch): Promise<Candidate[]> {
  const { variants, seed } = search;
  const answer = await search.ask({ needsOf: places.map((at) => variants[at]), seed }, lane);
  if ("needs" in answer) return places.map((at, index) => ({ at, needs: answer.needs[index] }));
  assert("failure" in answer, "an answer fits its task");
  const candidates: Candidate[] = [];
  if (places.length === 1) search.onFailure(places[0], answer);
  else for (const at of places) candidates.push(...(await declare([at], lane, search)));
  return candidates;
}

/** Those that need more of some kind than each one before them. */
function unsurpassed(candidates: readonly Candidate[]): Candidate[] {
  const found: Candidate[] = [];
  for (const candidate of candidates) {
    const own = Object.entries(candidate.needs.bars);
    const isSurpassed = found.some(({ needs }) => own.every(([kind, count]) => count <= (needs.bars[kind] ?? 0)));
    if (!isSurpassed) found.push(candidate);
  }
  return found;
}

/** @returns the places of those that have failed */
async function probe(candidates: readonly Candidate[], search: StartSearch): Promise<Set<number>> {
  const { variants, seed, lanes, mayProbe } = search;
  const failed = new Set<number>();
  const due = [...new Set(candidates)].filter(({ probed }) => probed === undefined);
  await inParallel(lanes, due, async (candidate, lane) => {
    const { at } = candidate;
    const answer = mayProbe ? await search.ask({ startOf: variants[at], seed }, lane) : { isKnown: false };
    assert(!("needs" in answer), "an answer fits its task");
    const probed: Probed = "failure" in answer || answer.isKnown ? answer : await search.runWhole(at, lane);
    candidate.probed = probed;
    if (!("failure" in probed)) return;
    failed.add(at);
    search.onFailure(at, probed);
  });
  return failed;
}

function latestFirst(candidates: readonly Candidate[], { variants }: StartSearch): { at: number; start: Start }[] {
  const late = candidates.flatMap(({ at, probed }) => {
    if (probed === undefined || "failure" in probed || probed.lateStart === undefined) return [];
    return { at, start: { ...probed.lateStart, parameters: variants[at] } };
  });
  return late.sort((a, b) => b.start.fromMs - a.start.fromMs);
}

function isCheap(start: Start | undefined, { firstMs, endMs }: StartSearch): boolean {
  return start === undefined || start.fromMs - firstMs <= CHEAP_SHARE * (endMs - firstMs);
}
