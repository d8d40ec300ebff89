import { type ChainMarket, planArbitrage } from "../../chain/cross-chain/arbitrage.ts";
import { smallest } from "../../chain/erc20.ts";
import { priceOf, sumOf, type Transfer, transferOf, worthOf } from "./books.ts";
import type { BridgePhase } from "./define-bridge-agent.ts";
import { Orders, positionIn, roomInTransit, type Trade } from "./orders.ts";
import type { Acts, Party, Scene } from "./party.ts";
import { SYMBOLS } from "./scenario.ts";
import { ONE_WETH } from "./sides.ts";

/** 10 USDC. */
const PROFIT_MIN = 10_000_000n;
/** Amounts are multiples of 0.0001 WETH or 0.01 USDC. */
const STEPS = { WETH: ONE_WETH / 10_000n, USDC: 10_000n };
/** A position worth less than this part of `tradeMax`, as bridge fees leave one, is not worth a trade of its own. */
const DUST_PARTS = 100n;

/**
 * Holds both tokens on both chains, so that it can buy and sell at the same time, and evens them out over the bridge.
 */
export async function* arbitrage(party: Party, scene: Scene, phase: BridgePhase): Acts {
  yield* party.advanceSwaps();
  // Until these are mined, the books do not show what is free.
  if (party.hasPending) return;
  const orders = await Orders.open(party, scene, phase);
  const markets = scene.sides.map(({ tokens }, index) => ({
    pool: orders.pools[index],
    base: tokens.WETH.address,
    quote: tokens.USDC.address,
  }));
  const trades = hedge(scene) ?? (phase === "trading" ? roundTrip(scene, markets) : []);
  for (const trade of trades) {
    const refusal = orders.trade(trade);
    if (refusal === undefined) continue;
    yield `cannot trade: ${refusal}`;
    break;
  }
  const transfer = orders.pendingTrades.length > 0 || phase === "closing" ? undefined : nextTransfer(scene);
  const refusal = transfer && orders.transfer(transfer);
  if (refusal !== undefined) yield `cannot transfer: ${refusal}`;
  yield* orders.send();
}

/** Closes what a kill or a reverted swap has left of a round trip. */
function hedge(scene: Scene): Trade[] | undefined {
  const { agent, scenario, reserves } = scene;
  const excess = positionIn(scene);
  const prices = reserves.map(priceOf);
  const isSale = excess > 0n;
  const best = Number(prices[1] > prices[0] === isSale);
  for (const side of [best, 1 - best]) {
    const { WETH, USDC } = agent.free[side];
    const cash = smallest(USDC, scenario.agent.tradeMax);
    // A tenth of the cash is left for the pool's fee and the price's move.
    const affordable = (reserves[side].WETH * cash * 9n) / (10n * (reserves[side].USDC + cash));
    const size = isSale ? smallest(excess, WETH) : smallest(-excess, affordable);
    if (DUST_PARTS * worthOf({ WETH: size }, prices[side]) >= scenario.agent.tradeMax)
      return [{ side, weth: isSale ? -size : size }];
  }
  return undefined;
}

function roundTrip({ agent: { free }, scenario, reserves }: Scene, markets: readonly ChainMarket[]): Trade[] {
  const cheap = Number(priceOf(reserves[1]) < priceOf(reserves[0]));
  const { tradeMax, profitMin = PROFIT_MIN } = scenario.agent;
  const saleable = worthOf({ WETH: free[1 - cheap].WETH }, priceOf(reserves[cheap]));
  const budget = smallest(tradeMax, free[cheap].USDC, saleable);
  const plan = planArbitrage([markets[0], markets[1]], {
    budget,
    fixedCost: profitMin,
    swapFeeBps: BigInt(scenario.bridge.feeBps),
  });
  const weth = ((plan?.bought ?? 0n) / STEPS.WETH) * STEPS.WETH;
  return weth === 0n
    ? []
    : [
        { side: cheap, weth },
        { side: 1 - cheap, weth: -weth },
      ];
}

/** One transfer of each token at a time. */
function nextTransfer(scene: Scene): Transfer | undefined {
  const { agent, bridge, scenario, sides, reserves, offers } = scene;
  const { free } = agent;
  const price = priceOf(sumOf(reserves));
  const open = offers.map((terms) => transferOf(sides, terms));
  const room = roomInTransit(scene, open);
  for (const symbol of SYMBOLS) {
    if (open.some((transfer) => transfer.symbol === symbol)) continue;
    const from = Number(free[1][symbol] > free[0][symbol]);
    const surplus = (free[from][symbol] - free[1 - from][symbol]) / 2n;
    const most = smallest(surplus, bridge.free[1 - from][symbol], symbol === "USDC" ? room : (room * ONE_WETH) / price);
    const amount = most - (most % STEPS[symbol]);
    if (worthOf({ [symbol]: amount }, price) >= scenario.agent.transferMin) return { symbol, from, amount };
  }
  return undefined;
}
