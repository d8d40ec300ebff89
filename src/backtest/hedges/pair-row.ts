// Takes both legs of a hedged pair through one row side by side, so that each fill meets the other leg's price of that moment.
import type { Ticks } from "../../core/units.ts";
import type { TickBar } from "../bars/bar-order.ts";
import type { Holding } from "../portfolio/holding.ts";
import type { VenueAccounts } from "../portfolio/venue-accounts.ts";
import type { BarPair } from "./bar-pair.ts";

/** One leg's way from a price of its row to the next. */
interface Stretch {
  readonly holding: Holding;
  readonly bar: TickBar;
  readonly fromTicks: Ticks;
  readonly toTicks: Ticks;
}

export interface TurnListener {
  /** Both legs of a pair have come to this price of their rows. */
  onTurn(lead: Holding, point: "high" | "low" | "close"): void;
}

/** Both legs have their highs at the same time, and their lows. Between those they move evenly. */
export function playPairRow(pair: BarPair, account: VenueAccounts, listener: TurnListener): void {
  const legs = [pair.hedge, pair.lead].map((holding) => {
    account.share(holding);
    const bar = holding.loop.beginPath(holding.cursor);
    return { holding, bar, first: holding.sleeve.desk.venue.takePath(bar) };
  });
  // The hedge decides which extreme comes first, because its liquidation is the worst that can happen.
  const first = legs[0].first || legs[1].first;
  if (first === 0) return;
  const turns = first > 0 ? (["high", "low", "close"] as const) : (["low", "high", "close"] as const);
  for (const [at, direction] of [first, -first, first].entries()) {
    const stretches = legs.map(({ holding, bar }) => ({
      holding,
      bar,
      fromTicks: at === 0 ? bar.open : bar[turns[at - 1]],
      toTicks: bar[turns[at]],
    }));
    playStretches(stretches, direction, { pair, account });
    listener.onTurn(pair.lead, turns[at]);
  }
}

function playStretches(
  stretches: readonly Stretch[],
  direction: number,
  { pair, account }: { readonly pair: BarPair; readonly account: VenueAccounts },
): void {
  for (let progress = 0; ;) {
    const [ofHedge, ofLead] = stretches.map((stretch) => progressAtNextEvent(stretch, direction));
    if (Math.min(ofHedge, ofLead) === Infinity) return;
    progress = Math.max(progress, Math.min(ofHedge, ofLead));
    for (const { holding, fromTicks, toTicks } of stretches)
      holding.markTicks = Math.round(fromTicks + progress * (toTicks - fromTicks));
    for (const { holding } of stretches) account.value(holding);
    for (const { holding } of stretches) account.share(holding);
    const next = stretches[ofHedge <= ofLead ? 0 : 1];
    // On one account, the other leg's gain may have moved a liquidation further away.
    if (progressAtNextEvent(next, direction) > progress) continue;
    const { holding, bar, toTicks } = next;
    holding.sleeve.desk.venue.advance(bar, direction, toTicks);
    account.value(holding);
    pair.follow();
  }
}

/** The share of the way at which an order or a liquidation is due; Infinity if none is. */
function progressAtNextEvent({ holding, bar, fromTicks, toTicks }: Stretch, direction: number): number {
  const ticks = holding.sleeve.desk.venue.advance(bar, direction, toTicks, "look");
  if (Number.isNaN(ticks)) return Infinity;
  return fromTicks === toTicks ? 0 : (ticks - fromTicks) / (toTicks - fromTicks);
}
