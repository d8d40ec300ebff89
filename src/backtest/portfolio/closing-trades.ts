import type { BacktestSettings } from "../settings.ts";
import type { Holding } from "./holding.ts";
import { buy } from "./purchases.ts";
import type { VenueAccounts } from "./venue-accounts.ts";

interface Closing {
  readonly closeMs: number;
  readonly settings: BacktestSettings;
  readonly afterTrading: (holding: Holding) => void;
  /** Lets the legs of hedged pairs follow. */
  readonly follow: () => void;
}

/**
 * Trades the orders for a close on a shared account: all sales, and then the purchases with what cash there is.
 * @param due the markets whose bars end at this close
 * @returns whether any had such an order
 */
export function tradeAtClose(
  due: readonly Holding[],
  account: VenueAccounts,
  { closeMs, settings, afterTrading, follow }: Closing,
): boolean {
  const traders = due.filter(({ loop }) => loop.callForClose(closeMs));
  // Open positions go first: an order that turns one around frees cash too.
  for (const each of traders.toSorted((a, b) => Number(a.isFlat) - Number(b.isFlat))) {
    account.share(each);
    each.loop.tradeAtClose();
    afterTrading(each);
  }
  if (traders.length > 0) follow();
  const buyers = traders.filter(({ sleeve }) => sleeve.desk.venue.isHolding);
  // A purchase cannot wait for the sales of a later close, or it would not trade at its own.
  if (buyers.length > 0) buy(buyers, { account, settings, awaitsSale: () => false });
  if (buyers.length > 0) follow();
  for (const { loop } of traders) loop.endClose();
  return traders.length > 0;
}
