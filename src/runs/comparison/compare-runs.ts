// What differs between two stored runs. It reads only their files.
import { existsSync, globSync, realpathSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { z } from "zod";
import { DAY_MS } from "../../core/bar-interval.ts";
import { errorText, UserError } from "../../core/errors.ts";
import type { RunDescription } from "../../results/kinds/descriptions.ts";
import { equityOf } from "../../results/kinds/stored-equity.ts";
import { kindOf, runMeantBy, type RunKind } from "../../results/kinds/run-kinds.ts";
import { type CodeChange, codeChanges } from "./code-changes.ts";
import { firstDifference, firstDifferenceByMember, type TradeDifference, tradesIn } from "./first-difference.ts";
import { momentText, type RunSetup, setupOf } from "./run-setup.ts";
import { hasFile, readRunJson } from "../../results/kinds/run-files.ts";

export const FIGURE_NAMES = [
  "totalReturn",
  "cagr",
  "maxDrawdown",
  "sharpe",
  "sortino",
  "trades",
  "winRate",
  "profitFactor",
  "fees",
] as const;

const CURVE_POINTS_MAX = 1_000;

const MEMBER = z.object({ name: z.string(), profit: z.number(), trades: z.number() });
/** What a backtest's or a desk's performance.json, or a sweep.json, says besides its figures. */
const STORED_RESULT = z.object({
  members: z.array(MEMBER).optional(),
  madeUp: z.string().optional(),
  summary: z.object({ madeUp: z.string().optional(), currency: z.string().optional() }).optional(),
});

export interface ComparedRun {
  readonly run: string;
  readonly kind: RunKind["label"];
  readonly from: string;
  readonly to: string;
  /** The currency of its amounts, if it has stored that. */
  readonly currency?: string;
  /** Its equity at the start, and what it has made since. */
  readonly cash?: number;
  readonly profit?: number;
  /** Null where the run has none. */
  readonly figures: Readonly<Record<(typeof FIGURE_NAMES)[number], number | null>>;
  /** The return since its start, at about a thousand times at most. */
  readonly curve: readonly (readonly [timeMs: number, gain: number])[];
  /** Only of a swarm. */
  readonly members?: readonly z.infer<typeof MEMBER>[];
}

/** What `compare --json` prints for two runs. */
export interface RunComparison {
  /** Set if a run's prices are made up: a sentence on how, or one for each such run. */
  readonly madeUp?: string;
  readonly a: ComparedRun;
  readonly b: ComparedRun;
  /** Why the figures may not be comparable, and what could not be compared. */
  readonly warnings: readonly string[];
  /** Those that differ, with null where one was not given. Left out unless both runs record their options alike. */
  readonly options?: readonly OptionChange[];
  /** Left out unless both runs have code. */
  readonly code?: readonly CodeChange[];
  /** Null if all trades are the same, and left out if they cannot be read. */
  readonly firstDifferentTrade?: TradeDifference | null;
  /** Of two swarms: the members that made the same trades in both. */
  readonly sameMembers?: readonly string[];
}

export interface OptionChange {
  readonly name: string;
  readonly a: string | null;
  readonly b: string | null;
}

interface Side {
  readonly shown: ComparedRun;
  readonly kind: RunKind;
  readonly setup: RunSetup;
  readonly problem: string | undefined;
  readonly madeUp: string | undefined;
  /** The folder of its equity and trades. */
  readonly tables: string;
}

/** @throws {UserError} if a path is no run with one equity curve, or its files are damaged */
export async function compareRuns(paths: Readonly<Record<"a" | "b", string>>): Promise<RunComparison> {
  const a = await readSide(paths.a);
  const b = await readSide(paths.b);
  const warnings = [...warningsOn(a, b)];
  const options = optionChanges(a.setup, b.setup);
  // A sweep records only its best parameters.
  const hasOptions = areAlike(a, b) && (a.setup.data !== undefined || options.length > 0);
  const hasCode = a.setup.code.length > 0 && b.setup.code.length > 0;
  const madeUp = madeUpOf(a, b);
  const comparison = {
    ...(madeUp !== undefined && { madeUp }),
    a: a.shown,
    b: b.shown,
    warnings,
    ...(hasOptions && { options }),
    ...(hasCode && { code: codeChanges({ a: a.setup.code, b: b.setup.code }) }),
  };
  if (a.kind.name === "walk-forward" || b.kind.name === "walk-forward") return comparison;
  try {
    const [inA, inB] = [a, b].map(({ tables, shown }) => tradesIn(tables, shown.figures.trades ?? undefined));
    const trades = { a: inA, b: inB };
    if (a.shown.members === undefined || b.shown.members === undefined)
      return { ...comparison, firstDifferentTrade: firstDifference(trades) };
    const members = memberNames(comparison);
    const differences = firstDifferenceByMember(trades, members);
    const sameMembers = members.filter((name) => !differences.some(({ member }) => member === name));
    return { ...comparison, firstDifferentTrade: differences.at(0) ?? null, sameMembers };
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    warnings.push(`The trades were not compared: ${error.message}.`);
    return comparison;
  }
}

/** The members of either run. */
export function memberNames({ a, b }: Pick<RunComparison, "a" | "b">): string[] {
  return [...new Set([...(a.members ?? []), ...(b.members ?? [])].map(({ name }) => name))];
}

export function differInCurrency({ a, b }: Pick<RunComparison, "a" | "b">): boolean {
  return a.currency !== undefined && b.currency !== undefined && a.currency !== b.currency;
}

function madeUpOf(a: Side, b: Side): string | undefined {
  if (a.madeUp === b.madeUp) return a.madeUp;
  return Object.entries({ A: a, B: b })
    .flatMap(([letter, { madeUp }]) => (madeUp === undefined ? [] : `${letter}: ${madeUp}`))
    .join(" ");
}

export function optionChanges(a: RunSetup, b: RunSetup): OptionChange[] {
  const names = new Set([...a.options.keys(), ...b.options.keys()]);
  const all = Array.from(names, (name) => ({ name, a: a.options.get(name) ?? null, b: b.options.get(name) ?? null }));
  return all.filter((option) => option.a !== option.b);
}

async function readSide(path: string): Promise<Side> {
  if (!existsSync(path)) throw new UserError(`${path} is no run: there is no such folder`);
  const run = relative(".", realpathSync(runMeantBy(path))) || ".";
  const kind = kindOf(run);
  if (kind === undefined) throw new UserError(`${path} is no run: name a run's folder, such as runs/latest`);
  const curves = globSync("{,best/,desks/*/}equity.csv", { cwd: run });
  const curve = curves.includes("equity.csv") ? ["equity.csv"] : curves;
  if (curve.length !== 1) {
    const found =
      curve.length === 0
        ? "no equity curve, since no desk or agent of yours has traded in it. To compare two markets, name their scenarios: tradeswarm compare a.yaml b.yaml"
        : "several desks: name one of the folders in its desks/";
    throw new UserError(`${path} is ${kind.noun}, and has ${found}`);
  }
  try {
    const description = kind.describe?.(run);
    const tables = join(run, dirname(curve[0]));
    const file = [join(dirname(curve[0]), "performance.json"), "sweep.json"].find((name) => hasFile(run, name));
    const { members, madeUp, summary } = file === undefined ? {} : readRunJson(run, file, STORED_RESULT);
    const currency = summary?.currency;
    const hasMembers = members !== undefined && kind.name !== "walk-forward";
    const shown = {
      ...(await describe(run, kind, description)),
      ...(currency !== undefined && { currency }),
      ...(hasMembers && { members }),
    };
    return {
      shown,
      kind,
      problem: description?.problem,
      madeUp: madeUp ?? summary?.madeUp,
      setup: setupOf(run),
      tables,
    };
  } catch (error) {
    throw error instanceof UserError ? new UserError(`${path}: ${errorText(error)}`) : error;
  }
}

async function describe(run: string, kind: RunKind, description: RunDescription | undefined): Promise<ComparedRun> {
  const rows = await equityOf(run);
  const last = rows.at(-1);
  if (last === undefined) throw new UserError("equity.csv has no rows");
  const { label = kind.label, performance = {} } = description ?? {};
  // Earlier versions kept a backtest's figures only in its report.
  const maxDrawdown = rows.reduce((worst, { drawdown }) => Math.min(worst, drawdown), 0);
  // As in the report, a shorter run is not scaled up to a year.
  const isYear = last.timeMs - rows[0].timeMs >= 365 * DAY_MS;
  const shown = { ...performance, ...(!isYear && { cagr: null }) };
  const known: Readonly<Record<string, unknown>> = { totalReturn: last.gain, maxDrawdown, ...shown };
  const figures = Object.fromEntries(
    FIGURE_NAMES.map((name) => [name, typeof known[name] === "number" ? known[name] : null]),
  ) as ComparedRun["figures"];
  const step = Math.ceil(rows.length / CURVE_POINTS_MAX);
  const points = rows.filter((row, at) => at % step === 0 || row === last);
  const [from, to] = [rows[0], last].map(({ timeMs }) => new Date(timeMs).toISOString());
  const cash = rows[0].equity;
  const money = cash === undefined || last.equity === undefined ? {} : { cash, profit: last.equity - cash };
  return { run, kind: label, from, to, ...money, figures, curve: points.map(({ timeMs, gain }) => [timeMs, gain]) };
}

/** Whether both record the same kind of options. */
function areAlike(a: Side, b: Side): boolean {
  return a.kind.name === b.kind.name;
}

function* warningsOn(a: Side, b: Side): Generator<string> {
  if (a.shown.run === b.shown.run) yield "A and B are the same run.";
  if (!areAlike(a, b)) yield `A is ${a.kind.noun}, and B is ${b.kind.noun}, so their options were not compared.`;
  const [dataA, dataB] = [a.setup.data, b.setup.data];
  if (dataA === undefined || dataB === undefined) {
    const lacking = dataA === dataB ? "Neither run records" : `${dataA === undefined ? "A" : "B"} does not record`;
    yield `${lacking} its data and all its options, so these may differ.`;
  } else if (dataA.key !== dataB.key) {
    const found =
      dataA.text === dataB.text
        ? `both name ${dataA.text}, with other content`
        : `A has ${dataA.text}, B ${dataB.text}`;
    yield `The runs have different data: ${found}.`;
  }
  if (differInCurrency({ a: a.shown, b: b.shown }))
    yield `The runs count in different currencies: A in ${a.shown.currency}, B in ${b.shown.currency}.`;
  if ((a.setup.code.length === 0) !== (b.setup.code.length === 0))
    yield `${a.setup.code.length === 0 ? "A" : "B"} lists no code, so no lines were compared.`;
  const [periodA, periodB] = [a, b].map(({ shown }) => periodText(shown));
  if (periodA !== periodB) yield `The runs cover different periods: A ${periodA}, B ${periodB}.`;
  for (const [letter, { kind, problem }] of Object.entries({ A: a, B: b })) {
    if (kind.name === "walk-forward")
      yield `${letter} stands for its windows out of sample, which have no list of trades.`;
    if (kind.name === "sweep") yield `${letter} stands for its best variant, which was chosen on this data.`;
    if (problem !== undefined) yield `${letter}: ${problem}.`;
  }
}

/** As in a backtest's summary, a week or more that ends at midnight ends with the day before, and less with its time. */
export function periodText({ from, to }: Pick<ComparedRun, "from" | "to">): string {
  const fromMs = Date.parse(from);
  const toMs = Date.parse(to);
  const start = momentText(fromMs);
  if (toMs % DAY_MS !== 0) return `${start} to ${momentText(toMs)}`;
  return `${start} to ${toMs - fromMs >= 7 * DAY_MS ? momentText(toMs - DAY_MS) : `${momentText(toMs)} 00:00`}`;
}
