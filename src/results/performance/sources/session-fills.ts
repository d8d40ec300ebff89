import type { TrackFill } from "../track-record.ts";

/** A fill at a venue or, with a `cause`, one side of a transfer within the desk. */
export interface SessionFill extends TrackFill {
  readonly cause?: string | undefined;
  /** In the market's quote asset, where `price` is in the reporting asset. */
  readonly quotedPrice: number;
}

/** The same fill at the price that its market shows. The exchange rate is then part of its `pointValue`, so its worth stays. */
export function asQuoted<Fill extends SessionFill>(fill: Fill): Fill {
  const { price, quotedPrice, pointValue = 1 } = fill;
  return {
    ...fill,
    price: quotedPrice,
    pointValue: price === quotedPrice ? pointValue : (pointValue * price) / quotedPrice,
  };
}

const HOUSE = "house";
/** The rounding error of a quantity, as a share of it. */
const NOISE = 1e-12;

/**
 * Merges a desk's fills and transfers in order of time. The desk books a trade made without it to the house, and then
 * moves the agents' positions there. Here the agents get their shares of the fill itself, costs included.
 * @param transfers as written: the buyer's row, then the seller's
 */
export function attributeFills(fills: readonly SessionFill[], transfers: readonly SessionFill[]): SessionFill[] {
  const all = fills.map((fill) => ({ parts: [fill], key: priceKeyOf(fill) }));
  const atPrice = Map.groupBy(all, ({ key }) => key);
  const kept = new Set(transfers);
  for (const [index, buyer] of transfers.entries()) {
    const seller = transfers.at(index + 1);
    if (buyer.cause !== "outside" || buyer.side !== "buy" || seller?.cause !== "outside") continue;
    if (seller.side !== "sell") continue;
    const [house, agent] = buyer.agent === HOUSE ? [buyer, seller] : [seller, buyer];
    const candidates = atPrice.get(priceKeyOf(buyer)) ?? [];
    // The other way round, an agent's exit has gone beyond its position, and the excess is the house's.
    if (
      candidates.some(({ parts }) => handOver(parts, house, agent)) ||
      candidates.some(({ parts }) => handOver(parts, agent, house))
    )
      for (const row of [buyer, seller]) kept.delete(row);
  }
  const rows = withoutGivenUp([...all.flatMap(({ parts }) => parts), ...kept]);
  // Fills made while the desk was down are written late.
  return withReasons(rows.toSorted((a, b) => a.timeMs - b.timeMs));
}

/** Coins that are given up pass through the house and leave the desk without a fill, so the house does not end with them. */
function withoutGivenUp(rows: readonly SessionFill[]): SessionFill[] {
  const ofHouse = rows.filter(({ agent }) => agent === HOUSE);
  const givenUp = new Set<SessionFill>();
  for (const ofMarket of Map.groupBy(ofHouse, ({ venue, instrument }) => `${venue} ${instrument}`).values()) {
    let heldQty = ofMarket.reduce((sum, { side, qty }) => sum + (side === "buy" ? qty : -qty), 0);
    for (const row of ofMarket) {
      if (row.cause !== "outside" || row.side !== "buy" || heldQty < row.qty * (1 - NOISE)) continue;
      givenUp.add(row);
      heldQty -= row.qty;
    }
  }
  return rows.filter((row) => !givenUp.has(row));
}

/** Gives the part of a fill that the transfer `from` undoes to the agent of `to`. @returns whether there is such a part */
function handOver(parts: SessionFill[], from: SessionFill, to: SessionFill): boolean {
  const index = parts.findIndex(
    ({ agent, side, qty, timeMs }) =>
      agent === from.agent && side === to.side && timeMs === from.timeMs && qty >= to.qty * (1 - NOISE),
  );
  if (index < 0) return false;
  const fill = parts[index];
  const leftQty = fill.qty - to.qty;
  const left = leftQty > fill.qty * NOISE ? [shareOf(fill, Number(leftQty.toPrecision(12)))] : [];
  parts.splice(index, 1, ...left);
  parts.push({
    ...shareOf(fill, to.qty),
    agent: to.agent,
    ...(to.agent !== HOUSE && { exit: fill.exit ?? "outside" }),
  });
  return true;
}

function shareOf(fill: SessionFill, qty: number): SessionFill {
  const { fee, spread = 0, slippage = 0 } = fill;
  const share = qty / fill.qty;
  return { ...fill, qty, fee: fee * share, spread: spread * share, slippage: slippage * share };
}

/** A trade that ends in dust or a fee was closed by the sale before it. */
function withReasons(fills: readonly SessionFill[]): SessionFill[] {
  const latest = new Map<string, SessionFill>();
  return fills.map((fill) => {
    const key = `${fill.agent} ${fill.venue} ${fill.instrument}`;
    const before = latest.get(key);
    let named = fill;
    if (fill.cause === "outside") named = { ...fill, exit: fill.exit ?? "outside" };
    else if (fill.cause !== undefined && before?.side === fill.side)
      named = { ...fill, tag: before.tag, exit: before.exit };
    latest.set(key, named);
    return named;
  });
}

function priceKeyOf({ venue, instrument, price }: SessionFill): string {
  return `${venue} ${instrument} ${price}`;
}
