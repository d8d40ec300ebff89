import { formatOnGrid } from "../../core/decimal.ts";
import { unitsText } from "../../core/units-text.ts";
import type { SideName } from "../../model/side.ts";
import { SIDE_NAMES } from "../../model/side.ts";
import type { ChainLog } from "../../venues/pools/chain-log.ts";
import type { World } from "../../world/world.ts";
import { accountNames } from "../events/account-names.ts";

const MWEI_DECIMALS = 12;

/** What happened on a venue's local chain. Amounts are decimal text. */
export interface ChainSummary extends Readonly<
  Pick<
    ChainLog,
    "blocks" | "stateRoot" | "swaps" | "deposits" | "withdrawals" | "reverted" | "canceled" | "dropped" | "gas"
  >
> {
  readonly venue: string;
  readonly pending: number;
  /** In ether. */
  readonly baseFees: string;
  readonly priorityFees: string;
  /** What all victims lost, by asset. */
  readonly sandwichLosses: Readonly<Record<string, string>>;
  /** Largest loss first. */
  readonly sandwiched: readonly {
    readonly block: number;
    readonly victim: string;
    readonly searcher: string;
    readonly symbol: string;
    readonly side: SideName;
    readonly qty: string;
    readonly loss: string;
    readonly asset: string;
  }[];
}

export function summarizeChains(world: World): ChainSummary[] {
  return world.chains.map(({ venue }) => {
    const names = accountNames(world);
    const { blocks, stateRoot, swaps, deposits, withdrawals, reverted, canceled, dropped, gas, priorityFeesMwei } =
      venue.log;
    const lostUnits = world.assets.assets.map(() => 0n);
    const sandwichLosses: Record<string, string> = {};
    const sandwiched = venue.log.sandwiched.map(({ block, victim, searcher, lostTickLots }) => {
      const { instrument, quoteAsset, tickLotUnits } = venue.listed[victim.instrument];
      const { code, decimals } = world.assets.assets[quoteAsset];
      const units = BigInt(lostTickLots) * BigInt(tickLotUnits);
      lostUnits[quoteAsset] += units;
      sandwichLosses[code] = unitsText(lostUnits[quoteAsset], decimals);
      return {
        block,
        victim: names.get(victim.owner) ?? "",
        searcher: names.get(searcher) ?? "",
        symbol: instrument.symbol,
        side: SIDE_NAMES[victim.side],
        qty: formatOnGrid(victim.qtyLots, instrument.lot),
        loss: unitsText(units, decimals),
        asset: code,
      };
    });
    return {
      venue: venue.name,
      blocks,
      stateRoot,
      swaps,
      deposits,
      withdrawals,
      reverted,
      canceled,
      dropped,
      pending: venue.pending,
      gas,
      baseFees: unitsText(BigInt(gas) * BigInt(venue.terms.baseFeeMwei), MWEI_DECIMALS),
      priorityFees: unitsText(priorityFeesMwei, MWEI_DECIMALS),
      sandwichLosses,
      sandwiched: sandwiched.toSorted((a, b) => Number(b.loss) - Number(a.loss)),
    };
  });
}
