import { formatOnGrid } from "../../core/decimal.ts";
import type { Nanos } from "../../core/units.ts";
import { TradingPhase } from "../../model/phase.ts";
import { REASONS, Reason, reasonName } from "../../model/reason.ts";
import { actorsOf } from "../../world/network-fault.ts";
import type { LoggedAuction, LoggedHalt } from "../../world/phase-log.ts";
import { ruleOf } from "../../world/scenario/rules-of.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import type { World } from "../../world/world.ts";
import { accountNames } from "../events/account-names.ts";
import { actorsByGroup } from "./actors-text.ts";
import type { Incident } from "./incident.ts";

export interface AuctionSummary {
  readonly name: "opening" | "batch" | "reopening" | "closing";
  readonly venue: string;
  readonly symbol: string;
  /** When it cleared. */
  readonly timeNs: Nanos;
  /** Null if nothing traded. */
  readonly price: string | null;
  readonly volume: string;
  /** What was left unfilled at that price: to buy if positive, to sell if negative. */
  readonly surplus: string;
}

export function summarizeAuctions({ venues, phases, scenario }: World): AuctionSummary[] {
  const auctions = venues.flatMap(({ venue }, place) =>
    venue.listed.flatMap(({ instrument: { symbol, tick, lot } }, instrument) => {
      const plan = ruleOf(scenario, { venue: place, instrument }, "auctions")?.spec;
      return phases[place].auctions[instrument].map((auction) => ({
        name: auctionName(auction, plan),
        venue: venue.name,
        symbol,
        timeNs: auction.timeNs,
        price: auction.volumeLots === 0 ? null : formatOnGrid(auction.priceTicks, tick),
        volume: formatOnGrid(auction.volumeLots, lot),
        surplus: formatOnGrid(auction.surplusLots, lot),
      }));
    }),
  );
  return auctions.sort((a, b) => a.timeNs - b.timeNs);
}

function auctionName(
  { number, next, isReopening }: LoggedAuction,
  plan: Partial<Record<"opening" | "closing", Nanos | undefined>> | undefined,
): AuctionSummary["name"] {
  if (next === TradingPhase.closed && (plan?.closing ?? 0) > 0) return "closing";
  if (isReopening || plan === undefined) return "reopening";
  return number === 1 && (plan.opening ?? 0) > 0 ? "opening" : "batch";
}

/** Halts of instruments, and of accounts by a venue's kill switch, in order of time. */
export function summarizeHalts(world: World, endNs: Nanos): Incident[] {
  const { scenario } = world;
  const names = accountNames(world);
  const halts = world.venues.flatMap(({ venue }, place) =>
    venue.listed.flatMap(({ instrument: { symbol } }, instrument) =>
      world.phases[place].halts[instrument].map((halt): Incident => {
        const { fromNs, untilNs, restingOrders, refused } = halt;
        const name = reasonName(halt.reason);
        const why = isScheduled(scenario, halt)
          ? "The operator scheduled it."
          : REASONS.find(({ code }) => code === halt.reason)?.meaning;
        const senders = [...refused.keys()].sort((a, b) => a - b).flatMap((account) => names.get(account) ?? []);
        const refusals = [...refused.values()].reduce((sum, count) => sum + count, 0);
        return {
          name,
          fromNs,
          untilNs,
          venue: venue.name,
          symbol,
          cause: `${name} halted ${symbol} at ${venue.name}. ${why ?? ""}`,
          hit: senders.length === 0 ? [`all who trade ${symbol} there`] : actorsByGroup(scenario, senders),
          changes: [`orders refused: ${refusals}`, `resting orders that could not trade: ${restingOrders}`],
        };
      }),
    ),
  );
  return [...halts, ...kills(scenario, endNs)].sort((a, b) => a.fromNs - b.fromNs);
}

/** An operator's halt has the same reason code as one after a fall, so only its times tell it apart. */
function isScheduled(scenario: Scenario, { reason, fromNs, plannedNs }: LoggedHalt): boolean {
  if (reason !== Reason.marketHalt) return false;
  return scenario.venues.some(({ instruments }, venue) =>
    instruments.some((_, instrument) =>
      (ruleOf(scenario, { venue, instrument }, "marketHalt")?.spec.schedule ?? []).some(
        ({ at, halt = Infinity }) =>
          at <= fromNs && Math.min(at + halt, scenario.duration) === Math.min(plannedNs || Infinity, scenario.duration),
      ),
    ),
  );
}

function kills(scenario: Scenario, endNs: Nanos): Incident[] {
  return scenario.venues.flatMap(({ name: venue, rules: { killSwitch } }) => {
    if (killSwitch?.enabled !== true) return [];
    const steps = killSwitch.schedule.filter(({ at }) => at <= endNs).sort((a, b) => a.at - b.at);
    return steps.flatMap(({ at, action, who }, index) => {
      if (action !== "engage") return [];
      const release = steps.find((step, later) => later > index && step.action === "release" && step.who === who);
      return {
        name: "killSwitch",
        fromNs: at,
        untilNs: release?.at ?? null,
        venue,
        cause: `killSwitch engaged by the operator of ${venue}`,
        hit: who === undefined ? ["all accounts"] : actorsByGroup(scenario, actorsOf(scenario, [who])),
        changes: ["their new orders are refused"],
      };
    });
  });
}
