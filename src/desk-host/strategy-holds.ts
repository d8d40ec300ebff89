import type { Block, BlockName } from "../desk/model/block-kinds.ts";
import { SHUTDOWN } from "../desk/monitor/kill-sources.ts";
import { marketText } from "../desk/monitor/market-text.ts";
import type { Desk } from "./desk.ts";
import { blockSubjectOf } from "./desk-blocks.ts";
import { agentsOf } from "./swarm/member-state.ts";

/** The gravest first. */
const HOLDS = ["stopped", "flattening", "halted", "paused", "atLossLimit", "heldBack", "waiting"] as const;

/** Why a strategy opens nothing now, although it is switched on. `heldBack` lasts until a person acts, and `waiting` ends by itself. */
export type Hold = (typeof HOLDS)[number];

export interface Held {
  /** Left out while it can open a position in any of its markets. */
  readonly hold?: Hold;
}

/** These blocks hold back only some orders, or show in a strategy's own state. */
const NO_HOLDS: ReadonlySet<BlockName> = new Set(["orderUnknown", "mayArriveLate", "coinsLocked", "switchedOff"]);

/** Adds to each strategy or member what holds it back. @param blocks the desk's, so that no line can contradict them */
export function withHolds<Row extends { readonly name: string }>(
  rows: readonly Row[],
  desk: Desk,
  blocks: readonly Block[],
): (Row & Held)[] {
  const { roster } = desk;
  return rows.map((row) => {
    const hold = holdOf(agentsOf(roster, roster.strategies.indexOf(row.name)), desk, blocks);
    return hold === undefined ? row : { ...row, hold };
  });
}

/** The mildest of what holds these agents back in each of their markets, since that is how much they may still do. */
export function holdOf(agents: readonly number[], desk: Desk, blocks: readonly Block[]): Hold | undefined {
  const holds = agents.flatMap((agent) =>
    desk.agents.onBars.marketsOf(agent).map((market) => {
      // A pair opens nothing unless both of its legs can.
      const pair = desk.path.risk.desk.hedges.of(agent, market);
      const legs = pair === undefined ? [market] : [pair.lead, pair.hedge];
      return legs.flatMap((leg) => holdsAt(desk, blocks, { agent, market: leg }));
    }),
  );
  const gravest = holds.map((all) => HOLDS.find((hold) => all.includes(hold)));
  if (gravest.includes(undefined)) return undefined;
  const hold = HOLDS.findLast((each) => gravest.includes(each));
  const { exposure, listing } = desk.path.risk.desk;
  const isFlat = agents.every((agent) => listing.markets.every(({ number }) => exposure.held(agent, number) === 0));
  return hold === "flattening" && isFlat ? "stopped" : hold;
}

function holdsAt(desk: Desk, blocks: readonly Block[], { agent, market }: { agent: number; market: number }): Hold[] {
  const risk = desk.path.risk.desk;
  const scopes = risk.scopes.of(market, agent);
  const venue = risk.listing.venues[risk.listing.markets[market].venue];
  const subjects = new Set([...scopes.map(blockSubjectOf), venue, marketText(risk, market)]);
  // A shutdown counts only by its block, which the table at a desk's end leaves out.
  const ofKills = desk.kill.engaged
    .filter(({ scope, by }) => scopes.includes(scope) && by !== SHUTDOWN)
    .map(({ grade }) => ({ reduceOnly: "paused", halt: "halted", flatten: "flattening" } as const)[grade]);
  const ofBlocks = blocks
    .filter(({ name, subject, waitsFor }) => subjects.has(subject) && waitsFor !== "nextOrder" && !NO_HOLDS.has(name))
    .map(holdBy);
  return [...ofKills, ...ofBlocks];
}

function holdBy({ name, waitsFor }: Block): Hold {
  if (name === "shutdown") return "stopped";
  if (name === "dailyLoss" || name === "drawdown") return "atLossLimit";
  return waitsFor === "person" ? "heldBack" : "waiting";
}
