import type { Nanos, Units } from "../../core/units.ts";
import type { Desk } from "../../desk-host/desk.ts";

/** Each part is left out on a desk that does not use it. */
export interface EnsembleSummary {
  /** By enabled strategy: its capital at the end. */
  readonly allocation?: Readonly<Record<string, string>>;
  /** By agent: lots that were crossed inside the desk. */
  readonly nettedLots?: Readonly<Record<string, number>>;
  readonly reserves?: readonly {
    readonly name: string;
    readonly primary: string;
    readonly stage: "standing by" | "called" | "promoted";
    readonly sinceNs: Nanos;
  }[];
}

export function summarizeEnsemble(desk: Desk, text: (units: Units) => string): EnsembleSummary {
  const { options, roster, record, path, strategies } = desk;
  const capital = roster.strategies
    .filter((_, strategy) => strategies.switches.stateOf(strategy) === "enabled")
    .map((name) => [name, text(path.risk.desk.scopes.find("strategy", name)?.limits.grossExposureMax ?? 0)] as const);
  const netted = roster.agents.map((name, agent) => [name, record.nettedLots[agent]] as const);
  const reserves = options.reserves?.map((pair) => {
    const { stage = "standing by", atNs = 0 } = desk.agents.reserves.entryOf(pair) ?? {};
    return { name: roster.agents[pair.reserve], primary: roster.agents[pair.primary], stage, sinceNs: atNs } as const;
  });
  return {
    ...(options.allocation && { allocation: Object.fromEntries(capital) }),
    ...(options.nettingNs !== undefined && { nettedLots: Object.fromEntries(netted.filter(([, lots]) => lots > 0)) }),
    ...(reserves && { reserves }),
  };
}
