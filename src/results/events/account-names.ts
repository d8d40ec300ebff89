import type { World } from "../../world/world.ts";
import { agentNameOf } from "../../world/scenario/groups.ts";
import { EXTERNAL_ACCOUNT, FEE_ACCOUNT } from "../../market/ledger.ts";

/** The name of each account's owner. */
export function accountNames(world: World): ReadonlyMap<number, string> {
  const names = new Map<number, string>([
    [EXTERNAL_ACCOUNT, "external"],
    [FEE_ACCOUNT, "fees"],
  ]);
  for (const group of world.groups) {
    for (const [index, account] of group.accounts.entries()) names.set(account, agentNameOf(group.name, index + 1));
  }
  for (const { name, accounts } of world.desks) for (const account of accounts) names.set(account, name);
  for (const { actor, account } of world.sessions) names.set(account, world.kernel.nameOf(actor));
  for (const { venue } of world.chains)
    for (const [index, { account }] of venue.pools.entries())
      names.set(account, `${venue.listed[index].instrument.symbol} pool`);
  for (const { accounts, owners } of world.driven) {
    names.set(accounts.maker, owners.maker);
    names.set(accounts.taker, owners.taker);
  }
  return names;
}
