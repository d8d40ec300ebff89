import { netAmountOf } from "../../desk/hedges/pair-text.ts";
import { hedgeStep } from "../../desk/model/hedge.ts";
import { legsOf } from "../../desk/risk/pair-risk.ts";
import type { RiskDesk } from "../../desk/risk/risk-desk.ts";
import { formatOnGrid } from "../../core/decimal.ts";
import { marketText } from "../../desk/monitor/market-text.ts";

/** A rule of `agent.hedge`, and how far its legs are apart. */
export interface HedgeStatus {
  readonly agent: string;
  /** Such as "BTCUSDT at BINANCE". */
  readonly market: string;
  readonly in: string;
  /** The two positions, in decimal text. */
  readonly qty: string;
  readonly hedgeQty: string;
  /** In the base asset. */
  readonly netQty: string;
  readonly asset: string;
  /** Whether the net position is too small for an order of the hedge. */
  readonly isBalanced: boolean;
}

export function hedgesOf(desk: RiskDesk): HedgeStatus[] {
  return Array.from(desk.hedges.all, (pair) => {
    const { qty: netQty, asset } = netAmountOf(desk, pair);
    const names = {
      agent: desk.roster.agents[pair.agent],
      market: marketText(desk, pair.lead),
      in: marketText(desk, pair.hedge),
    };
    const [qty, hedgeQty] = [pair.lead, pair.hedge].map((market) =>
      formatOnGrid(desk.exposure.held(pair.agent, market), desk.listing.markets[market].listed.instrument.lot),
    );
    return { ...names, qty, hedgeQty, netQty, asset, isBalanced: hedgeStep(legsOf(desk, pair)) === undefined };
  });
}

export function hedgeStatusText({
  agent,
  market,
  in: hedge,
  qty,
  hedgeQty,
  netQty,
  asset,
  isBalanced,
}: HedgeStatus): string {
  const pair = `${agent} hedges ${qty} ${market} with ${hedgeQty} ${hedge}: the net position is ${netQty} ${asset}`;
  if (netQty === "0") return pair;
  return `${pair}, which is ${isBalanced ? "too little for an order" : "UNHEDGED"}`;
}
