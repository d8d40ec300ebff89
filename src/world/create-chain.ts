import { ln } from "../core/portable-math.ts";
import { NO_FEES } from "../market/fees.ts";
import type { VenueOptions } from "../market/venue.ts";
import { toMwei } from "../model/command.ts";
import type { ChainSurroundings } from "../venues/pools/chain-actor.ts";
import { ChainActor } from "../venues/pools/chain-actor.ts";
import { PoolVenue } from "../venues/pools/pool-venue.ts";
import { gridSteps, unitsIn } from "./scenario/amounts.ts";
import type { LocalChainSpec } from "./scenario/local-chain-schema.ts";
import { type InstrumentSpec, poolRouteOf } from "./scenario/pool-routes.ts";

/** A scenario's venue with a `localChain`, as an actor. */
export function createChain(
  spec: LocalChainSpec,
  instruments: readonly InstrumentSpec[],
  parts: Pick<VenueOptions, "name" | "listed" | "ledger"> & ChainSurroundings,
): ChainActor {
  const routes = instruments.map((instrument) => poolRouteOf(instrument, spec));
  const [deployed, shared] = ["pool", "shares"].map((wanted) =>
    routes.flatMap(({ kind, names }) => (kind === wanted ? names : [])),
  );
  const pools = parts.listed.map((listed, index) => {
    const { kind, names } = routes[index];
    const { symbol, quote, lot } = listed.instrument;
    const { uniswap, feeBps, liquidity, rangePercent = 20 } = spec.pools[symbol];
    return {
      kind,
      hops: names.map((name) => deployed.indexOf(name)),
      tradesShares: shared.includes(names[0]),
      liquidityLots: gridSteps(liquidity, lot.text),
      fee: uniswap === "v3" ? 100 * feeBps : undefined,
      tickRadius: Math.ceil(ln(1 + rangePercent / 100) / ln(1.0001)),
      etherUnits: unitsIn(spec.etherPrice[quote], listed),
    };
  });
  const terms = {
    pools,
    blockNs: spec.blockTime,
    deadlineNs: spec.deadline,
    swapsPerBlock: spec.swapsPerBlock,
    slippageBps: spec.slippageBps,
    baseFeeMwei: toMwei(spec.baseFeeGwei),
    priorityFeeMwei: toMwei(spec.priorityFeeGwei),
  };
  return new ChainActor(new PoolVenue({ ...parts, fees: NO_FEES }, terms), parts);
}
