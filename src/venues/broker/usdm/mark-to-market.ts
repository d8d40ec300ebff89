import type { Amount } from "../amount.ts";
import { amountText, magnitude, smaller, sumOf, times } from "../amount.ts";
import { remember } from "../history.ts";
import { type Contract, LIQUIDATION_FEE } from "./contract.ts";
import { notePositioning } from "./positioning.ts";
import type { Holding, Income, Position } from "./usdm-account.ts";
import { UsdmOrder } from "./usdm-account.ts";
import type { UsdmBroker } from "./usdm-broker.ts";
import { accountUpdate, positionUpdate } from "./usdm-payloads.ts";

const MARGIN_CALL_INTERVAL_MS = 3_600_000;

/** The work of each second: mark prices, funding, expiries and liquidations. */
export function markToMarket(broker: UsdmBroker): void {
  for (const contract of broker.contracts) {
    const rate = contract.sample(broker.clock.now);
    notePositioning(broker, contract);
    for (const account of broker.accounts) {
      if (rate !== undefined) payFunding(broker, account.in(contract.market), rate);
      expireOrders(broker, account.in(contract.market));
    }
    broker.followPrice(contract.market, "MARK_PRICE", contract.markTicks);
  }
  broker.settle();
  for (const account of broker.accounts) {
    for (const position of account.positions)
      if (position.holding.isIsolated && position.lots !== 0) watchMargin(broker, [position], position.isolatedWallet);
    const { crossPositions } = account;
    if (crossPositions.length > 0) watchMargin(broker, crossPositions, account.crossWallet);
  }
}

/** A perpetual on a share pays a dividend as a funding of its own: shorts pay it, and longs receive it. */
export function payDividend(broker: UsdmBroker, contract: Contract, rate: Amount): void {
  const time = broker.clock.now;
  remember(contract.fundings, { id: time, time, rate: -rate, mark: contract.mark, isSpecial: true });
  for (const account of broker.accounts) payFunding(broker, account.in(contract.market), -rate, "SPECIAL_FUNDING_FEE");
}

function payFunding(broker: UsdmBroker, holding: Holding, rate: Amount, type: Income["type"] = "FUNDING_FEE"): void {
  const { account, positions, isIsolated, contract } = holding;
  for (const position of positions.filter(({ lots }) => lots !== 0)) {
    const amount = -times(position.notional, rate);
    if (isIsolated) position.isolatedWallet += amount;
    broker.pay(account, type, amount, contract.market);
    account.listener?.(
      accountUpdate(account, "FUNDING_FEE", isIsolated ? [position] : [], amount, contract.market.symbol),
    );
  }
}

function expireOrders(broker: UsdmBroker, holding: Holding): void {
  const { now } = broker.clock;
  if (holding.cancelTime <= now) {
    holding.cancelTime = Infinity;
    broker.endAll(holding, "CANCELED");
    if (holding.contract.countdownCancelsStops)
      for (const algo of holding.openAlgos) broker.setAlgoStatus(algo, "CANCELED");
  }
  for (const order of holding.orders.open.values())
    if ((order.goodTillDate || Infinity) <= now) broker.end(order, "EXPIRED");
  for (const algo of holding.openAlgos)
    if ((algo.order.goodTillDate || Infinity) <= now) broker.setAlgoStatus(algo, "EXPIRED");
}

/** Liquidates positions that share a margin at a margin ratio of 100%, and warns from 80%. */
function watchMargin(broker: UsdmBroker, positions: readonly Position[], margin: Amount): void {
  const { account } = positions[0].holding;
  const { now } = broker.clock;
  const balance = margin + sumOf(positions, ({ unrealizedPnl }) => unrealizedPnl);
  const maintenance = sumOf(positions, ({ maintenanceMargin }) => maintenanceMargin);
  if (balance <= maintenance) return liquidate(broker, positions, margin);
  if (4n * balance > 5n * maintenance || now < account.marginCallTime + MARGIN_CALL_INTERVAL_MS) return;
  account.marginCallTime = now;
  const p = positions.map((position) => ({
    ...positionUpdate(position),
    mt: position.holding.isIsolated ? "ISOLATED" : "CROSSED",
    mp: amountText(position.holding.contract.mark),
    mm: amountText(position.maintenanceMargin),
  }));
  account.listener?.({ e: "MARGIN_CALL", E: now, cw: amountText(account.crossWallet), p });
}

/** The insurance fund takes its fee from the margin that is left, and covers any loss beyond the margin. */
export function liquidate(broker: UsdmBroker, positions: readonly Position[], margin: Amount): void {
  const { holding } = positions[0];
  const { account } = holding;
  const protectedFunds = account.wallet - margin;
  const fees = positions.map(({ notional, holding: { contract } }) =>
    contract.future ? 0n : times(magnitude(notional), LIQUIDATION_FEE),
  );
  for (const each of holding.isIsolated ? [holding] : account.holdings.filter(({ isIsolated }) => !isIsolated)) {
    broker.endAll(each, "EXPIRED");
    for (const algo of each.openAlgos) broker.setAlgoStatus(algo, "EXPIRED");
  }
  for (const position of positions) closeOut(broker, position);
  let cleared = 0n;
  for (const [place, position] of positions.entries()) {
    const amount = -smaller(fees[place], account.wallet - protectedFunds);
    broker.pay(account, "INSURANCE_CLEAR", amount, position.holding.contract.market);
    cleared += amount;
  }
  broker.insuranceFund -= cleared;
  account.listener?.(accountUpdate(account, "INSURANCE_CLEAR", positions, cleared));
}

/** Closes a position in the book, within 1% of the mark price. The insurance fund takes over the rest at the mark price. */
function closeOut(broker: UsdmBroker, position: Position): void {
  const { contract, orders } = position.holding;
  const { market, markTicks } = contract;
  const order = closingOrder(broker, position, Math.round(markTicks * (position.lots > 0 ? 0.99 : 1.01)));
  broker.submit(order);
  if (order.filledLots > 0) remember(broker.liquidations, order);
  if (position.lots === 0) return;
  const rest = closingOrder(broker, position, markTicks);
  orders.add(rest);
  broker.fill(rest, { id: market.tape.nextId(), ticks: markTicks, lots: rest.lots, isMaker: false });
  broker.actor.venue.setPosition(position.owner, { instrument: market.listed.index, lots: 0 });
  remember(broker.liquidations, rest);
}

function closingOrder(broker: UsdmBroker, position: Position, ticks: number): UsdmOrder {
  const order = new UsdmOrder(position, position.lots > 0 ? "SELL" : "BUY");
  order.clientId = `autoclose-${broker.newClientId()}`;
  order.ticks = ticks;
  order.lots = Math.abs(position.lots);
  order.timeInForce = "IOC";
  order.isReduceOnly = order.isLiquidation = true;
  broker.identify(order);
  return order;
}
