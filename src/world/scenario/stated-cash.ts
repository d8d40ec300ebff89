import { isLocal } from "../../connectors/local.ts";
import type { DeskSpec } from "./desk-schema.ts";
import type { Scenario } from "./schema.ts";

/** A desk's `cash`, in the asset in which it counts. */
export interface StatedCash {
  readonly asset: string;
  /** Over all venues; undefined if nothing is stated that could be counted. */
  readonly amount: number | undefined;
  /** How many venues hold the whole of `cash`; 1 if they divide it. */
  readonly venues: number;
  /** Assets of `cash` that are not in the amount. */
  readonly uncounted: readonly string[];
}

/** The asset in which a desk counts, if its scenario shows that. An exchange may have to tell it. */
export function evidentAsset({ venues: [venue] }: Scenario, { reports, cash }: DeskSpec): string | undefined {
  const [{ symbol, quote }] = venue.instruments;
  if (reports !== undefined || quote !== "") return reports ?? quote;
  if (isLocal(venue)) return "USDT";
  return Object.keys(cash)
    .toSorted((a, b) => b.length - a.length)
    .find((asset) => symbol.endsWith(asset));
}

export function statedCash(scenario: Scenario, desk: DeskSpec, asset: string): StatedCash {
  const copiesOf = (code: string): number => (desk.division === undefined ? venuesWith(scenario, code) : 1);
  const worths = Object.entries(desk.cash)
    .filter(([, text]) => Number(text) > 0)
    .map(([code, text]) => ({
      code,
      worth: Number(text) * copiesOf(code) * (code === asset ? 1 : spendablePrice(scenario, desk, code, asset)),
    }));
  const amount = worths.reduce((sum, { worth }) => sum + worth, 0);
  return {
    asset,
    amount: amount > 0 ? Number(amount.toPrecision(15)) : undefined,
    venues: copiesOf(asset),
    uncounted: worths.filter(({ worth }) => worth === 0).map(({ code }) => code),
  };
}

function venuesWith({ venues }: Scenario, asset: string): number {
  const holding = venues.filter(({ instruments }) =>
    instruments.some(
      ({ symbol, base, quote }) => base === asset || quote === asset || (quote === "" && symbol.includes(asset)),
    ),
  );
  return Math.max(1, holding.length);
}

/** 0 without a reference price, and for coins that the agents may not spend: those must not let them spend more money. */
function spendablePrice({ venues }: Scenario, desk: DeskSpec, code: string, asset: string): number {
  const instruments = venues.flatMap((venue) => venue.instruments);
  if (desk.sellsHoldings !== true && instruments.every(({ quote }) => quote !== code)) return 0;
  const priced = instruments.find(({ base, quote }) => base === code && quote === asset);
  return Number(priced?.referencePrice ?? 0);
}
