// What a backtest makes of the fields that a file sets for its desk: it keeps the limits that it can, and names all else.
import type { AgentFactory } from "../agents/port.ts";
import type { Rules } from "../core/rules.ts";
import { withSharesNamed } from "../desk/model/limits.ts";
import { type DeskExport, deskExportOf } from "../runs/inputs/desk-fields/desk-export.ts";
import {
  isOfWhole,
  limitsOfWhole,
  scopedLimitText,
  withStatedLimits,
} from "../runs/inputs/desk-fields/member-desks.ts";
import { leavesOf } from "../runs/inputs/desk-fields/merged-fields.ts";
import type { StatedDesk } from "../runs/inputs/desk-fields/stated-desk.ts";
import { limitsBeneath } from "../runs/inputs/desk-fields/stated-limits.ts";
import type { LimitTexts, Swarm } from "../runs/inputs/swarm-file.ts";
import type { LoadedSwarm } from "../runs/inputs/swarm-module.ts";
import type { Finding } from "../runs/performance/track-record.ts";
import { UNSUPPORTED } from "./bar-risk.ts";
import type { BacktestSettings } from "./settings.ts";

const CHECK = "desk fields";

export interface Honoured {
  /** The given limits, and those of the file that they leave. */
  readonly limits: LimitTexts;
  readonly findings: readonly Finding[];
}

/** @throws {UserError} if the strategy's `desk` is wrong */
export function honouredAlone(agent: AgentFactory<never>, { limits: given, rules }: BacktestSettings): Honoured {
  const { stated, warning } = exportUnder(rules, agent);
  if (stated === undefined)
    return { limits: withoutLifted(given), findings: warning === undefined ? [] : [findingOf("note", warning)] };
  const own = limitsBeneath({ ...stated, limits: supported(limitsOfWhole(stated)) }, given);
  const unmet = unmetOf(
    stated,
    limitsOfWhole(stated),
    stated.scopedLimits.filter((limit) => !isOfWhole(limit)),
  );
  return {
    limits: withoutLifted({ ...own.limits, ...given }),
    findings: findingsOf(stated.file, { kept: own.limits, unmet, notes: own.notes }),
  };
}

/** Each member's own backtest names what it cannot honour of that member's file. @throws {UserError} */
export function honouredInSwarm(
  swarm: Swarm,
  { modules }: LoadedSwarm,
  { limits: given, rules }: BacktestSettings,
): Honoured & { readonly swarm: Swarm } {
  const statedBy = (name: string): StatedDesk | undefined => {
    const create = modules.get(name)?.create;
    const stated = create && exportUnder(rules, create).stated;
    return stated && { ...stated, limits: supported(limitsOfWhole(stated)), scopedLimits: [] };
  };
  const { desk } = swarm;
  const members = swarm.members.map((member) => ({ ...member, limits: supported(member.limits) }));
  const able = { ...swarm, members, desk: desk && { ...desk, limits: supported(desk.limits) } };
  const limited = withStatedLimits(able, given, statedBy);
  const unmet = [
    ...(desk === undefined ? [] : unmetOf(desk, desk.limits, desk.scopedLimits)),
    ...swarm.members.flatMap(({ name, limits }) => unsupportedIn(limits).map((path) => `${path} of ${name}`)),
  ];
  const own = limitsBeneath(able.desk ?? { file: "", limits: {} }, given);
  const findings = findingsOf(desk?.file ?? swarm.name, { kept: own.limits, unmet, notes: limited.notes });
  return { swarm: limited.swarm, limits: limited.limits, findings };
}

/** Without those that `none` has taken away. */
export function withoutLifted(limits: LimitTexts): LimitTexts {
  return Object.fromEntries(Object.entries(limits).filter(([, value]) => value !== "none"));
}

/** Whether a file has spoken about this limit, so that a desk would not have its default. */
export function isStatedIn(findings: readonly Finding[], name: string): boolean {
  return findings.some(({ check, sentence }) => check === CHECK && sentence.includes(name));
}

function exportUnder(rules: Rules, agent: AgentFactory<never>): DeskExport {
  return rules["desk-fields"] ? deskExportOf(agent) : {};
}

function supported(limits: LimitTexts): LimitTexts {
  return Object.fromEntries(Object.entries(withSharesNamed(limits)).filter(([name]) => !UNSUPPORTED.has(name)));
}

function unsupportedIn(limits: LimitTexts): string[] {
  return Object.keys(limits).flatMap((name) => (UNSUPPORTED.has(name) ? `limits.${name}` : []));
}

function unmetOf({ strategies, fields }: StatedDesk, limits: LimitTexts, scoped: StatedDesk["scopedLimits"]): string[] {
  const leaves = [...strategies.values(), fields].flatMap((own) => leavesOf(own));
  return [
    ...new Set(leaves.map(([path]) => path)),
    ...unsupportedIn(limits),
    ...scoped.map((limit) => scopedLimitText(limit)),
  ];
}

interface Outcome {
  readonly kept: LimitTexts;
  readonly unmet: readonly string[];
  readonly notes: readonly string[];
}

function findingsOf(file: string, { kept, unmet, notes }: Outcome): Finding[] {
  const findings = notes.map((note) => findingOf("note", note));
  const limits = Object.entries(kept).map((limit) => limit.join("="));
  if (limits.length > 0) findings.push(findingOf("note", `The limits of ${file} hold: ${limits.join(", ")}`));
  if (unmet.length > 0)
    findings.push(
      findingOf(
        "warning",
        `A backtest does not honour these fields of ${file}: ${unmet.join(", ")}. They act on a desk`,
      ),
    );
  return findings;
}

function findingOf(severity: Finding["severity"], text: string): Finding {
  return { check: CHECK, severity, sentence: `${text}.` };
}
