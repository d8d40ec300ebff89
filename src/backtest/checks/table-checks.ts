// A table is checked by computing it again on what a desk would see, which needs no rerun.
import { assert } from "../../core/assert.ts";
import type { Finding } from "../../model/finding.ts";
import type { ComputedTables } from "../host/backtest-tables.ts";
import { makingText } from "../inputs/extra-data.ts";
import { BUDGET_ADVICE } from "./budget.ts";
import { findingText } from "../../results/performance/findings/finding-text.ts";

/** The worst first. */
const SEVERITIES = ["critical", "warning", "not checked", "note", "passed"] as const;

type Outcome = Omit<Finding, "check">;

export type TableVerdict = Readonly<Record<"lookAhead" | "warmUp", Outcome>>;

interface TableCheckOptions {
  readonly isThorough?: boolean | undefined;
  /** Whether the tables are long, so that their checks make fewer calls. */
  readonly isBudgeted?: boolean | undefined;
  /** Whether the findings name the table, as they must in a swarm. */
  readonly isNamed?: boolean | undefined;
}

/** @param all the tables of a run that has ended, as `onTables` has given them @throws {UserError} */
export function checkTables(all: readonly ComputedTables[], options: TableCheckOptions = {}): TableVerdict {
  const verdicts = all.map((tables) => verdictOn(tables, options));
  return {
    lookAhead: joinedOutcome(verdicts.map(({ lookAhead }) => lookAhead)),
    warmUp: joinedOutcome(verdicts.map(({ warmUp }) => warmUp)),
  };
}

/** The worst severity, with the sentences of all that have not passed, or else of all. */
export function joinedOutcome(outcomes: readonly Outcome[]): Outcome {
  const ranked = SEVERITIES.flatMap((severity) => outcomes.filter((each) => each.severity === severity));
  const failed = ranked.filter(({ severity }) => severity !== "passed");
  const told = failed.length > 0 ? failed : ranked;
  const { severity } = ranked[0];
  const kind = told.some((each) => each.kind === "shortened") ? ({ kind: "shortened" } as const) : {};
  const isAlike = told.every(({ sentence, members }) => sentence === told[0].sentence && members !== undefined);
  if (isAlike)
    return { severity, ...kind, sentence: told[0].sentence, members: told.flatMap(({ members = [] }) => members) };
  // A table's check and the reruns of its swarm may end with the same caveat.
  const sentence = told.map(findingText).reduce((text, each) => (text.endsWith(each) ? text : `${text} ${each}`));
  return { severity, ...kind, sentence };
}

function verdictOn(
  tables: ComputedTables,
  { isThorough = false, isBudgeted = false, isNamed }: TableCheckOptions,
): TableVerdict {
  const { remote, name } = tables;
  const source = remote.columns();
  assert(source !== undefined, "the file is still a table");
  try {
    const budgetAdvice = isBudgeted ? BUDGET_ADVICE : undefined;
    const { lookAhead, warmUp, usedColumns } = source.check(tables, { isThorough, budgetAdvice });
    const ofColumns =
      usedColumns.length === 0 ? [] : [{ severity: "not checked", sentence: makingText(usedColumns) } as const];
    const named = (outcome: Outcome): Outcome => (isNamed === true ? { ...outcome, members: [name] } : outcome);
    return { lookAhead: named(joinedOutcome([lookAhead, ...ofColumns])), warmUp: named(warmUp) };
  } finally {
    remote.close();
  }
}
