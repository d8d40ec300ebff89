import { assert } from "../../core/assert.ts";
import type { Nanos } from "../../core/units.ts";
import type { Ledger } from "../../market/ledger.ts";
import { PoolVenue } from "../../venues/pools/pool-venue.ts";
import type { VenueActor } from "../../venues/simulated/venue-actor.ts";
import type { Desk } from "../../desk-host/desk.ts";
import { inFlight } from "./in-flight.ts";

/** Where the books of a desk and those of its venues are kept. */
export interface BothBooks {
  readonly kernel: { readonly nowNs: Nanos };
  readonly ledger: Ledger;
  readonly venues: readonly VenueActor[];
}

/** How a desk's books will differ from the venues' once the messages in flight have arrived. */
export function compareBooks(desk: Desk, { kernel, ledger, venues }: BothBooks): readonly string[] {
  const { path, accounts } = desk;
  const { portfolio, execution } = path;
  const { assets, markets } = portfolio.listing;
  const differences: string[] = [];
  const differ = (what: string, ours: bigint | number, theirs: bigint | number): void => {
    if (BigInt(ours) !== BigInt(theirs)) differences.push(`${what}: the desk has ${ours}, the venue ${theirs}`);
  };
  for (const [venue, { venue: at, histories }] of venues.entries()) {
    const history = histories.of(accounts[venue]);
    assert(history !== undefined, "a venue keeps the history of a desk's account");
    const pending = inFlight(desk, { venue, history, nowNs: kernel.nowNs });
    for (const [asset, { code }] of assets.assets.entries())
      differ(
        `${code} at ${at.name}`,
        portfolio.balances[venue].of(asset) + pending.balances.of(asset),
        ledger.balance(accounts[venue], asset),
      );
    const orders = at instanceof PoolVenue ? at.working : at.books.flatMap((book) => book.orders());
    const resting = orders.filter(({ owner }) => owner === accounts[venue]);
    const working = execution.orders.working.filter(({ plan }) => markets[plan.market].venue === venue);
    differ(`working orders at ${at.name}`, working.length - pending.orders, resting.length);
  }
  return differences;
}
