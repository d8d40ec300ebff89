import type { Market } from "../../agents/market.ts";
import { lotsOf, qtyOf } from "../../agents/strategy/plain-numbers.ts";
import { UserError } from "../../core/errors.ts";
import type { DeskOptions } from "../../desk-host/desk-options.ts";
import type { DeskSpec } from "../scenario/desk-schema.ts";
import { isSpotExchange } from "../scenario/exchange-venues.ts";
import type { Scenario } from "../scenario/schema.ts";

/** Each asset of a desk's `holds`, in its first market at a spot exchange. @throws {UserError} */
export function holdsOf(spec: DeskSpec, scenario: Scenario, markets: readonly Market[]): DeskOptions["holds"] {
  if (spec.holds === undefined) return undefined;
  const groups = scenario.agents.filter(({ desk }) => desk === spec.name);
  const strategies = new Set(groups.map(({ name, strategy }) => strategy ?? name));
  if (strategies.size !== 1 || spec.swarm !== undefined)
    throw new UserError(`--holds is for a desk with one strategy's file, and ${spec.name} has ${strategies.size}`);
  const isSpot = ({ venue }: Market): boolean =>
    scenario.venues.some(({ name, exchange }) => name === venue && exchange !== undefined && isSpotExchange(exchange));
  return Object.entries(spec.holds).map(([asset, amount]) => {
    const place = `--holds ${asset}=${amount}`;
    const market = markets.find((each) => each.instrument.base === asset && isSpot(each));
    if (market === undefined)
      throw new UserError(
        `${place}: no market at a spot exchange has ${asset} as its coin. A perpetual needs none to sell`,
      );
    const qty = Number(amount);
    if (qtyOf(market, lotsOf(market, qty)) !== qty)
      throw new UserError(`${place}: expected a multiple of the lot ${market.instrument.lot.text}`);
    return { market: markets.indexOf(market), qty };
  });
}
