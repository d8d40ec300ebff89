import { assert } from "../../core/assert.ts";
import { UserError } from "../../core/errors.ts";
import { withDesk } from "../../desk/model/block-kinds.ts";
import type { AheadGrant } from "../../desk/model/entries/ahead-entry.ts";
import type { DeskEntry } from "../../desk/model/entries/desk-entry.ts";
import type { IdentityEntry } from "../../desk/model/entries/identity-entry.ts";
import type { LimitChange } from "../../desk/model/limits.ts";
import { LIMITS } from "../../desk/model/limits.ts";
import { HOUSE } from "../../desk/model/roster.ts";
import type { VenueFee, VenueFill } from "../../desk/model/venue-fill.ts";
import { Amounts } from "../../desk/portfolio/amounts.ts";
import { CONFIGURED } from "../../desk/risk/limit-book.ts";
import { journaledMarkets, listingIdentity } from "../../desk/journal/desk-identity.ts";
import { commitmentsOf } from "../../desk/journal/left-behind.ts";
import type { ListingChange } from "./listing-change.ts";
import { inOtherUnits } from "../../desk/strategies/capital-steps.ts";
import type { AssetUnits } from "../../desk/model/entries/portfolio-entry.ts";

export interface Relisting {
  readonly change: ListingChange;
  /** The desk's durable state under the old listing. */
  readonly entries: readonly DeskEntry[];
  readonly identity: IdentityEntry;
  /** By its old number. */
  readonly reportingAsset: number;
  /** Whether the desk adopts the balances that it finds, as at its first start, without counting them as profit. */
  readonly reopens: boolean;
  /** The desk's folder, for the commands in a refusal. */
  readonly folder?: string | undefined;
  readonly log: (text: string) => void;
}

type Entry<Kind extends DeskEntry["kind"]> = Extract<DeskEntry, { kind: Kind }>;

/**
 * Translates a desk's checkpoint into another listing.
 * @throws {UserError} if an agent has a position or an order in a market that is gone
 */
export function relisted(relisting: Relisting): DeskEntry[] {
  const { change, entries, identity, folder } = relisting;
  const problems = commitmentsOf(entries, journaledMarkets(identity))
    .filter(({ agent, market }) => agent !== HOUSE && change.markets[market] === undefined)
    .map(({ agent, message }) => ({ path: identity.agents[agent], message }));
  if (problems.length > 0)
    throw new UserError(
      "removed instruments still have positions or orders: bring them back, close what is there " +
        `(${withDesk("tradeswarm kill --grade flatten --scope instrument --of SYMBOL", folder)}), and take them out then. ` +
        `For a coin that no longer trades, use ${withDesk("tradeswarm give-up SYMBOL", folder)}`,
      { problems },
    );
  return entries.flatMap((entry) => translated(entry, relisting));
}

function translated(entry: DeskEntry, relisting: Relisting): readonly DeskEntry[] {
  const { change, reportingAsset, reopens } = relisting;
  const money = (units: number): number => change.money(reportingAsset, units);
  switch (entry.kind) {
    case "deskOpened":
      return [{ ...entry, barsFromOpening: undefined, ...listingIdentity(change.to, change.asset(reportingAsset)) }];
    case "exitSpent":
    case "positionPlanned":
    case "marketIngested":
    case "pastHoldingsKept":
    case "tradesKept":
      return change.within(entry.market, entry);
    case "orderKept":
      return change.within(entry.plan.market, entry);
    case "contingentHeld":
      return change.within(entry.order.market, entry);
    case "accountCharged":
      return change.within(entry.charge.market, entry);
    case "knownOrderKept":
      return entry.order.expected === undefined ? [entry] : change.within(entry.order.expected.market, entry);
    case "aheadGranted":
      return [{ ...entry, grants: grantsOf(entry.grants, change) }];
    case "lostWindowsKept":
      return [{ ...entry, windows: entry.windows.map((each) => ({ ...each, grants: grantsOf(each.grants, change) })) }];
    case "parentHeld":
      return parentOf(entry, change);
    case "positionKept":
      return positionOf(entry, change);
    case "paymentsKept":
      return [paymentsOf(entry, relisting)];
    case "balancesKept":
      return [
        {
          ...entry,
          balances: change.amounts(entry.balances),
          paidElsewhere: change.amounts(entry.paidElsewhere ?? []),
        },
      ];
    case "fillUnconfirmed":
    case "provisionalKept":
      return withFill(entry, change);
    case "quarantineKept":
      return [
        {
          ...entry,
          quarantine: { ...entry.quarantine, fills: entry.quarantine.fills.flatMap((each) => withFill(each, change)) },
        },
      ];
    case "riskKept":
      return [riskOf(entry, change)];
    case "limitsChanged":
      return [{ ...entry, change: limitsOf(entry.change, relisting) }];
    case "equityMarked": {
      const marks = entry.marks.map(
        ([scope, name, equity, dayStart, peak]) => [scope, name, money(equity), money(dayStart), money(peak)] as const,
      );
      const shares = entry.shares?.map(
        ([scope, name, offset, ofDay, ofPeak]) => [scope, name, money(offset), money(ofDay), money(ofPeak)] as const,
      );
      const lastPrices = entry.lastPrices?.flatMap((price) => change.within(price.market, price));
      return [
        {
          ...entry,
          marks,
          ...(shares && { shares }),
          ...(lastPrices && { lastPrices }),
          ...(reopens && { isOfOtherAssets: true }),
        },
      ];
    }
    case "accountOpened":
      return reopens ? [] : [entry];
    case "killEngaged":
      return isGone(entry, change) ? [] : [entry];
    case "drawdownForgiven":
      return isGone(entry, change) ? [] : [{ ...entry, units: money(entry.units) }];
    case "strategySwitched":
      return [{ ...entry, profitUnits: money(entry.profitUnits) }];
    case "capitalKept":
      return [inOtherUnits(entry, money)];
    case "signalPooled":
      return signalOf(entry, change);
    case "signalsKept":
    case "accountSettled":
    case "accountTakenOver":
    case "expensesKept":
    case "hedgeKept":
    case "holdsKept":
    case "intentsKept":
    case "ownDataKept":
    case "ownTextsKept":
    case "parentsCounted":
    case "plotsKept":
    case "recoveriesKept":
    case "reserveChanged":
    case "scoreKept":
    case "sessionKept":
    case "strategySaved":
    case "unknownPastKept":
      return [entry];
    default:
      return notInCheckpoints(entry.kind);
  }
}

function grantsOf(grants: readonly AheadGrant[], change: ListingChange): AheadGrant[] {
  return grants.flatMap((grant) => change.within(grant.market, grant));
}

function signalOf({ kind, signal }: Entry<"signalPooled">, change: ListingChange): DeskEntry[] {
  const { markets, venues } = change.from;
  const market = markets.find(
    ({ venue, listed }) => venues[venue] === signal.venue && listed.instrument.symbol === signal.symbol,
  );
  const moved = market && change.markets[market.number];
  if (moved === undefined) return [];
  const qtyLots = signal.qtyLots && signal.qtyLots * moved.lots;
  const limitTicks = signal.limitTicks && signal.limitTicks * moved.ticks;
  const basis = { ...signal.basis, midHalfTicks: signal.basis.midHalfTicks * moved.ticks };
  return [{ kind, signal: { ...signal, qtyLots, limitTicks, basis } }];
}

/** The type makes the compiler ask about each new kind of entry. */
function notInCheckpoints(
  kind:
    | `order${"Placed" | "Retried" | "Closed" | "Adopted" | "sForgotten"}`
    | `fill${"Booked" | "Quarantined" | "Claimed" | "Finalized" | "Reverted"}`
    | `contingent${"Triggered" | "Trailed" | "Grown" | "Ended"}`
    | `parent${"Canceled" | "Ended"}`
    | `position${"Taken" | "Transferred"}`
    | `replace${"Wanted" | "Ended"}`
    | "aheadEnded"
    | "balanceTaken"
    | "feeTakenInKind"
    | "fundingOffset"
    | "outsideForgotten"
    | "cancelWanted"
    | "killReleased"
    | "hashed",
): never {
  assert(false, () => `a checkpoint holds no ${kind}`);
}

function isGone({ scope, name }: { readonly scope: string; readonly name: string }, { to }: ListingChange): boolean {
  return scope === "instrument" && to.markets.every(({ listed }) => listed.instrument.symbol !== name);
}

/** Its parts go on to those markets that still share its grid. */
function parentOf(entry: Entry<"parentHeld">, change: ListingChange): DeskEntry[] {
  const own = change.markets[entry.plan.market];
  const markets = entry.plan.markets
    .flatMap((market) => change.markets[market] ?? [])
    .filter(({ ticks, lots }) => ticks === own?.ticks && lots === own.lots)
    .map(({ number }) => number);
  return change.within(entry.plan.market, { ...entry, plan: { ...entry.plan, markets } });
}

function positionOf(entry: Entry<"positionKept">, change: ListingChange): DeskEntry[] {
  const { market, position } = entry;
  const parts = position.fifo.parts.map(([lots, cost]) => [lots * (change.markets[market]?.lots ?? 0), cost] as const);
  return change.within(market, { ...entry, position: { ...position, fifo: { ...position.fifo, parts } } });
}

/** What was realized in a market that is gone stays part of the agent's profit. */
function paymentsOf(entry: Entry<"paymentsKept">, { change, entries, identity, log }: Relisting): DeskEntry {
  const { subAccount, fees, funding } = entry;
  const delisted = amountsOf(entry.delisted ?? []);
  const receivedAt = entry.receivedAt?.map((amounts) => amountsOf(amounts));
  for (const kept of entries)
    if (kept.kind === "positionKept" && kept.subAccount === subAccount && change.markets[kept.market] === undefined) {
      const { realizedUnits } = kept.position.average;
      delisted.add(change.quoteOf(kept.market), realizedUnits);
      receivedAt?.[change.from.markets[kept.market].venue].add(change.quoteOf(kept.market), realizedUnits);
    }
  const lost = [...fees, ...funding, ...delisted].filter(([asset, units]) => units !== 0n && change.asset(asset) < 0);
  for (const code of new Set(lost.map(([asset]) => change.from.assets.assets[asset].code)))
    log(
      `what ${identity.agents[subAccount]} has earned or paid in ${code} no longer counts: no instrument gives it a price`,
    );
  return {
    ...entry,
    fees: change.amounts(fees),
    funding: change.amounts(funding),
    delisted: change.amounts([...delisted]),
    ...(receivedAt && { receivedAt: receivedAt.map((amounts) => change.amounts([...amounts])) }),
  };
}

function amountsOf(kept: AssetUnits): Amounts {
  const amounts = new Amounts();
  for (const [asset, units] of kept) amounts.add(asset, units);
  return amounts;
}

function withFill<Holder extends { readonly fill: VenueFill }>(holder: Holder, change: ListingChange): Holder[] {
  const { market, otherFees } = holder.fill;
  const quote = change.quoteOf(market);
  const feeOf = <Fee extends VenueFee>(fee: Fee): Fee => {
    const feeQuoteUnits = change.money(quote, fee.feeQuoteUnits ?? 0);
    const feeAsset = change.asset(fee.feeAsset);
    const valued = fee.feeQuoteUnits === undefined ? fee : { ...fee, feeQuoteUnits };
    return feeAsset < 0
      ? { ...valued, feeAsset: change.asset(quote), feeUnits: feeQuoteUnits, isFeePaidElsewhere: true }
      : { ...valued, feeAsset, feeUnits: change.money(fee.feeAsset, fee.feeUnits) };
  };
  return change
    .within(market, holder.fill)
    .map((fill) => ({ ...holder, fill: { ...feeOf(fill), ...(otherFees && { otherFees: otherFees.map(feeOf) }) } }));
}

function riskOf(entry: Entry<"riskKept">, change: ListingChange): DeskEntry {
  const working = change.to.markets.map((): readonly [number, number] => [0, 0]);
  for (const [market, [buys, sells]] of entry.working.entries()) {
    const now = change.markets[market];
    if (now !== undefined) working[now.number] = [buys * now.lots, sells * now.lots];
  }
  return { ...entry, working, rates: entry.rates.filter(([scope, name]) => !isGone({ scope, name }, change)) };
}

/** A limit in lots that the scenario sets stays as written. Another one grows by the least factor of its markets. */
function limitsOf(limits: LimitChange, { change, reportingAsset }: Relisting): LimitChange {
  const settings = limits.settings
    .filter((setting) => !isGone(setting, change))
    .map((setting) => {
      const { unit } = LIMITS.find(({ name }) => name === setting.limit) ?? {};
      const convert = (value: number | undefined): number | undefined => {
        if (value === undefined) return undefined;
        if (unit === "money") return change.money(reportingAsset, value);
        if (unit !== "lots" || limits.by === CONFIGURED) return value;
        const factors = change.from.markets
          .filter(({ listed }) => setting.scope !== "instrument" || listed.instrument.symbol === setting.name)
          .map(({ number }) => change.markets[number]?.lots ?? 1);
        return value * Math.min(...factors);
      };
      return { ...setting, value: convert(setting.value), before: convert(setting.before) };
    });
  return { ...limits, settings };
}
