import { assert } from "../../core/assert.ts";
import type { Amounts } from "./amounts.ts";
import type { AssetUnits, PortfolioEntry } from "../model/entries/portfolio-entry.ts";
import type { Portfolio } from "./portfolio.ts";
import { fillKey } from "./portfolio.ts";

/** A portfolio's whole state. */
export function* rememberPortfolio(portfolio: Portfolio): IterableIterator<PortfolioEntry> {
  const { subAccounts, positions, balances, orders, quarantine, unconfirmed } = portfolio;
  for (const [market, position] of positions.entries()) {
    yield { kind: "positionKept", subAccount: undefined, market, position: position.state };
  }
  for (const [subAccount, account] of subAccounts.entries()) {
    for (const [market, position] of account.positions.entries()) {
      // Most agents trade few of the markets.
      if (position.hasTraded) yield { kind: "positionKept", subAccount, market, position: position.state };
    }
    const delisted = [...account.delisted];
    yield {
      kind: "paymentsKept",
      subAccount,
      fees: [...account.fees],
      funding: [...account.funding],
      ...(delisted.length > 0 && { delisted }),
      ...(account.receivedAt.length > 0 && { receivedAt: account.receivedAt.map((amounts) => [...amounts]) }),
    };
  }
  for (const venue of balances.keys()) {
    const paidElsewhere = [...balances[venue].paidElsewhere];
    yield {
      kind: "balancesKept",
      venue,
      balances: [...balances[venue]],
      ...(paidElsewhere.length > 0 && { paidElsewhere }),
    };
    for (const order of orders[venue].states()) yield { kind: "knownOrderKept", venue, order };
    for (const fill of unconfirmed[venue].values()) yield { kind: "fillUnconfirmed", fill };
  }
  for (const [market, charged] of portfolio.charged.entries()) {
    for (const kind of ["funding", "fee", "gas"] as const) {
      const atNs = kind === "funding" ? portfolio.fundedNs[market] : 0;
      const recentUnits = portfolio.recentFunding[market];
      const continued = { isContinued: true as const, ...(recentUnits !== undefined && { recentUnits }) };
      const charge = { market, kind, units: charged[kind], atNs, ...(atNs !== 0 && continued) };
      // The money itself is in payments and balances.
      if (charge.units !== 0n || charge.atNs !== 0) yield { kind: "accountCharged", charge, heldLots: undefined };
    }
    for (const [atNs, units] of portfolio.liquidationCharges[market])
      yield { kind: "accountCharged", charge: { market, kind: "liquidation", units, atNs }, heldLots: undefined };
  }
  for (const fills of portfolio.provisional)
    for (const kept of fills.values()) yield { kind: "provisionalKept", ...kept };
  yield { kind: "quarantineKept", quarantine: quarantine.state };
}

/** Brings a part of a new portfolio to where another one stood. */
export function restorePortfolio(portfolio: Portfolio, entry: PortfolioEntry): void {
  switch (entry.kind) {
    case "positionKept": {
      const { subAccount, market, position } = entry;
      const owner = subAccount === undefined ? portfolio : portfolio.subAccounts[subAccount];
      owner.positions[market].restore(position);
      break;
    }
    case "paymentsKept":
      fillUp(portfolio.subAccounts[entry.subAccount].fees, entry.fees);
      fillUp(portfolio.subAccounts[entry.subAccount].funding, entry.funding);
      fillUp(portfolio.subAccounts[entry.subAccount].delisted, entry.delisted ?? []);
      for (const [venue, amounts] of portfolio.subAccounts[entry.subAccount].receivedAt.entries())
        fillUp(amounts, entry.receivedAt?.[venue] ?? []);
      break;
    case "balancesKept":
      fillUp(portfolio.balances[entry.venue], entry.balances);
      fillUp(portfolio.balances[entry.venue].paidElsewhere, entry.paidElsewhere ?? []);
      break;
    case "knownOrderKept":
      portfolio.orders[entry.venue].restore(entry.order);
      break;
    case "quarantineKept":
      portfolio.quarantine.restore(entry.quarantine);
      break;
    case "fillUnconfirmed":
      portfolio.confirmLater(entry.fill);
      break;
    case "provisionalKept": {
      const { fill, subAccount } = entry;
      portfolio.provisional[fill.market].set(fillKey(fill), { fill, subAccount });
      break;
    }
    default:
  }
}

function fillUp(amounts: Amounts, kept: AssetUnits): void {
  for (const [asset, units] of kept) {
    assert(amounts.of(asset) === 0n, "a checkpoint is taken up before anything else");
    amounts.add(asset, units);
  }
}
