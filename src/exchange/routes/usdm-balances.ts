import type { Amount } from "../../venues/broker/amount.ts";
import { amountText, larger, over, smaller, sumOf } from "../../venues/broker/amount.ts";
import type { Position, UsdmAccount } from "../../venues/broker/usdm/usdm-account.ts";

/** Version 2 lists every symbol with its settings; version 3 only those with a position or open orders. */
export type Version = 2 | 3;

export function accountConfig({ isHedged }: UsdmAccount): object {
  return {
    feeTier: 0,
    feeBurn: false,
    canTrade: true,
    canDeposit: true,
    canWithdraw: true,
    dualSidePosition: isHedged,
    updateTime: 0,
    multiAssetsMargin: false,
    tradeGroupId: -1,
  };
}

export function accountInformation(account: UsdmAccount, version: Version): object {
  const wallet = walletOf(account);
  const { availableBalance, maxWithdrawAmount, ...sums } = wallet;
  return {
    ...(version === 2 && accountConfig(account)),
    ...Object.fromEntries(
      Object.entries(sums).map(([name, sum]) => [`total${name[0].toUpperCase()}${name.slice(1)}`, sum]),
    ),
    availableBalance,
    maxWithdrawAmount,
    assets: [{ asset: account.asset, ...wallet, marginAvailable: true, updateTime: account.updateTime }],
    positions: positionsOf(account, version).map((position) => ({
      ...positionFacts(position),
      unrealizedProfit: amountText(position.unrealizedPnl),
      ...(version === 2 && {
        leverage: String(position.holding.leverage),
        isolated: position.holding.isIsolated,
        maxNotional: amountText(position.holding.notionalMax(), 0),
      }),
    })),
  };
}

export function balances(account: UsdmAccount): object {
  const { asset, updateTime, positions } = account;
  const {
    walletBalance: balance,
    crossWalletBalance,
    crossUnPnl,
    availableBalance,
    maxWithdrawAmount,
  } = walletOf(account);
  return [
    {
      accountAlias: `sim${positions[0].owner}`,
      asset,
      balance,
      crossWalletBalance,
      crossUnPnl,
      availableBalance,
      maxWithdrawAmount,
      marginAvailable: true,
      updateTime,
    },
  ];
}

export function positionsOf({ positions, isHedged }: UsdmAccount, version: Version): Position[] {
  return positions.filter(
    ({ side, lots, holding }) =>
      (side !== "BOTH") === isHedged && (version === 2 || lots !== 0 || holding.orders.open.size > 0),
  );
}

export function positionRisk(position: Position, version: Version): object {
  const { holding } = position;
  return {
    ...positionFacts(position),
    ...texts({
      markPrice: holding.contract.mark,
      unRealizedProfit: position.unrealizedPnl,
      liquidationPrice: position.liquidationPrice,
    }),
    ...(version === 2
      ? {
          leverage: String(holding.leverage),
          marginType: holding.isIsolated ? "isolated" : "cross",
          isAutoAddMargin: "false",
          maxNotionalValue: amountText(holding.notionalMax(), 0),
        }
      : { marginAsset: holding.account.asset, adl: 0 }),
  };
}

function positionFacts(position: Position): object {
  const { holding, cost, size, notional, isolatedWallet, resting } = position;
  const { market } = holding.contract;
  return {
    symbol: market.symbol,
    positionSide: position.side,
    positionAmt: market.qtyText(position.lots),
    ...texts({
      entryPrice: over(cost, size),
      breakEvenPrice: over(cost + position.expenses, size),
      notional,
      isolatedWallet,
      isolatedMargin: holding.isIsolated ? isolatedWallet + position.unrealizedPnl : 0n,
      ...marginsOf([position]),
      bidNotional: resting.BUY,
      askNotional: resting.SELL,
    }),
    updateTime: position.updateTime,
  };
}

function walletOf({ wallet, positions, crossPositions, crossWallet, available }: UsdmAccount): Record<string, string> {
  const unrealizedProfit = sumOf(positions, ({ unrealizedPnl }) => unrealizedPnl);
  return texts({
    walletBalance: wallet,
    unrealizedProfit,
    marginBalance: wallet + unrealizedProfit,
    ...marginsOf(positions),
    crossWalletBalance: crossWallet,
    crossUnPnl: sumOf(crossPositions, ({ unrealizedPnl }) => unrealizedPnl),
    availableBalance: larger(0n, available),
    maxWithdrawAmount: larger(0n, smaller(available, crossWallet)),
  });
}

function marginsOf(positions: readonly Position[]): Record<string, Amount> {
  const positionInitialMargin = sumOf(positions, ({ initialMargin }) => initialMargin);
  const openOrderInitialMargin = sumOf(positions, ({ orderMargin }) => orderMargin);
  const maintMargin = sumOf(positions, ({ maintenanceMargin }) => maintenanceMargin);
  return {
    initialMargin: positionInitialMargin + openOrderInitialMargin,
    maintMargin,
    positionInitialMargin,
    openOrderInitialMargin,
  };
}

function texts(amounts: Record<string, Amount>): Record<string, string> {
  return Object.fromEntries(Object.entries(amounts).map(([name, amount]) => [name, amountText(amount)]));
}
