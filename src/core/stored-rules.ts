// How stored runs state their rules. Only this file knows what it means that an older run lacks a field.
import {
  CHANGED_RULES,
  CURRENT_EDITION,
  EXPLAINED_RULES,
  type ExplainedRule,
  type KeptRule,
  RELEASES,
} from "./changed-rules.ts";
import { UserError } from "./errors.ts";
import { namesText } from "./names-text.ts";
import { printable } from "./printable.ts";
import { OPTIONAL_RULES, type RuleChoice, type Rules, rulesOf, rulesOfEdition, without } from "./rules.ts";

/** Runs of this edition and earlier ones may lack its number. They state their kept rules by fields of their own. */
const UNNUMBERED_EDITION = 2;

/** What a manifest or a tape says of the version that made it. */
export interface RuleStamp {
  /** The edition of its rules. */
  readonly edition?: number | undefined;
  /** The names of the explained rules that were in force. */
  readonly corrections?: readonly string[] | undefined;
}

export const TODAYS_STAMP = { edition: CURRENT_EDITION, corrections: EXPLAINED_RULES } as const satisfies RuleStamp;

/** @param place names the run @throws {UserError} if a later version made the run, by rules that this one lacks */
export function checkEdition(
  place: string,
  { edition = 0, corrections = [], versions }: RuleStamp & { readonly versions?: { readonly tradeswarm: string } },
): void {
  const unknown = corrections.filter((name) => !Object.hasOwn(CHANGED_RULES, name));
  if (edition <= CURRENT_EDITION && unknown.length === 0) return;
  const which = edition > CURRENT_EDITION ? `edition ${edition}` : "a newer edition";
  const names = unknown.length === 0 ? "" : `, with ${namesText(unknown)}`;
  const version = versions === undefined ? "a newer tradeswarm" : `tradeswarm ${versions.tradeswarm}`;
  const made = printable(`was made under ${which} of the rules${names}, by ${version}`);
  throw new UserError(
    `${place} ${made}. This version knows them up to edition ${CURRENT_EDITION} (${RELEASES[CURRENT_EDITION]}): upgrade to open it. Nothing was changed`,
  );
}

/** The explained rules that came after a run was recorded. */
export function correctionsSince({ corrections = [] }: RuleStamp): ExplainedRule[] {
  return EXPLAINED_RULES.filter((name) => !corrections.includes(name));
}

/** The fields by which a backtest's settings state their rules. */
export interface BacktestRules extends RuleChoice {
  /** The rule `moved-quotes`, which the first backtests of its edition lack. */
  readonly movesQuotes?: true | undefined;
}

/** A backtest that lacks one of the switches was made before the rule that it turns off. */
export function rulesOfBacktest(stored: BacktestRules): Rules {
  const rules = rulesOf({ rules: 1, legacyBars: true, legacyInstruments: true, legacySeries: true, ...stored });
  return without(rules, stored.movesQuotes === true ? [] : ["moved-quotes"]);
}

/** The fields from which `rulesOfBacktest` reads these rules. Earlier releases read them alike, unless there is `rulesOff`. */
export function backtestFieldsOf(rules: Rules): BacktestRules {
  const switches = {
    legacyBars: !rules["strategy-layer"],
    legacyInstruments: !rules["instrument-kinds"],
    legacySeries: !rules.series,
  };
  const hasAllChosen = (offered: Rules): boolean => OPTIONAL_RULES.every((name) => offered[name] || !rules[name]);
  let edition = 1;
  while (!hasAllChosen(rulesOf({ rules: edition }))) edition++;
  const stated = rulesOf({ ...switches, rules: edition });
  const rulesOff = OPTIONAL_RULES.filter((name) => stated[name] && !rules[name]);
  const marks = rules["moved-quotes"] && { movesQuotes: true as const };
  return { ...switches, rules: edition, ...(rulesOff.length > 0 && { rulesOff }), ...marks };
}

/** The fields by which a simulation's manifest states its kept rules. */
export interface SimulationRules extends RuleStamp {
  /** The rule `guarded-agents`. */
  readonly guardsAgents?: boolean | undefined;
  /** The rule `lone-quotes`. */
  readonly distrustsLoneQuotes?: boolean | undefined;
}

export function rulesOfSimulation(manifest: SimulationRules): Rules {
  const { edition = UNNUMBERED_EDITION, guardsAgents, distrustsLoneQuotes } = manifest;
  const off: KeptRule[] = [];
  if (guardsAgents !== true) off.push("guarded-agents");
  if (distrustsLoneQuotes !== true) off.push("lone-quotes");
  return without(rulesOfEdition(edition), off);
}

/** What a simulation's manifest is to say. A fork repeats its origin at first, so it keeps the kept rules of that. */
export function simulationFieldsOf(
  draft: SimulationRules & { readonly forkedFrom?: object | undefined },
): SimulationRules {
  const isFork = draft.forkedFrom !== undefined;
  const { edition = isFork ? UNNUMBERED_EDITION : CURRENT_EDITION, distrustsLoneQuotes = !isFork } = draft;
  return { ...TODAYS_STAMP, edition, distrustsLoneQuotes };
}

/** The fields by which a tape's header states its rules. */
export interface TapeRules extends RuleStamp {
  /** The rule `shared-accounts`. */
  readonly deskRules?: 2;
}

export const TODAYS_TAPE_FIELDS = { deskRules: 2, ...TODAYS_STAMP } as const satisfies TapeRules;

/** An older tape lists no corrections, but its fields tell its release: desks have had `credit` since edition 1. */
export function stampOfTape(
  header: TapeRules & { readonly scenario: { readonly desks: readonly object[] } },
): RuleStamp {
  if (header.corrections !== undefined) return header;
  const hasCredit = header.scenario.desks.some((desk) => "credit" in desk);
  const edition = header.deskRules ?? (hasCredit ? 1 : 0);
  return { edition, corrections: EXPLAINED_RULES.filter((name) => CHANGED_RULES[name].edition <= edition) };
}

/** A tape's scenario states the rules of its agents, instruments and traders itself. */
export function rulesOfTape(header: TapeRules): Rules {
  const { edition = UNNUMBERED_EDITION, deskRules } = header;
  return without(rulesOfEdition(edition), deskRules === undefined ? ["shared-accounts"] : []);
}

/** The rules of a scenario's agent. A stored group that lacks a switch was made before the rule that it turns off. */
export function rulesOfAgent({
  legacyBars = true,
  legacySeries = true,
}: Pick<RuleChoice, "legacyBars" | "legacySeries">): Pick<Rules, "strategy-layer" | "series"> {
  return { "strategy-layer": !legacyBars, series: !legacyBars && !legacySeries };
}

/** A described instrument of an older run lacks the field: its market never closed, and its days were those of UTC. */
export function rulesOfInstrument(instrument: { readonly keepsHours?: true } | undefined): Pick<Rules, "market-hours"> {
  return { "market-hours": instrument?.keepsHours === true };
}

/** The market of an older backtest lacks the field: its orders rested through a gap in the book. */
export function rulesOfMarketModel(model: { readonly stopsAtGaps?: boolean | undefined }): Pick<Rules, "book-gaps"> {
  return { "book-gaps": model.stopsAtGaps === true };
}

interface TraderRules {
  readonly answerReader?: number;
  readonly wake?: { readonly onlyIfAble?: boolean; readonly atCloses?: boolean };
}

/** An AI trader of an older run lacks the parameters. A replay must ask when it asked, and fail where it failed. */
export function rulesOfTrader({
  answerReader,
  wake,
}: TraderRules): Pick<Rules, "fitting-answers" | "idle-models" | "paced-by-closes"> {
  return {
    "fitting-answers": answerReader === 2,
    "idle-models": wake?.onlyIfAble === true,
    "paced-by-closes": wake?.atCloses === true,
  };
}
