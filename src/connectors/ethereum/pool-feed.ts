import { parseUnits } from "viem";
import type { Header } from "../../chain/rpc/endpoints.ts";
import { magnified, type Pool } from "../../chain/uniswap/pool.ts";
import { endpointsOf } from "../../chain/wallet/connect.ts";
import type { WalletSettings } from "../../chain/wallet/settings.ts";
import { exactJson, parseExactJson } from "../../core/exact-json.ts";
import { type Instrument, PRICE_TICKS_MAX } from "../../model/instrument.ts";
import type { FeedLine, FeedLineOptions, LiveSource } from "../feeds/live-source.ts";
import type { PoolMarket } from "./pool-market.ts";

const LOTS_MAX = 2 ** 30;
/** The book ends this far from its best price. */
const DEPTH_SHARE = 0.05;
/** One lot may be worth only a few of the quote token's smallest units. */
const SCALE = 10n ** 12n;

/** Shows pools as order books, once a second. Prices include the pool's fee. */
export function poolFeed(settings: WalletSettings, markets: Readonly<Record<string, PoolMarket>>): LiveSource {
  const name = `chain ${settings.chainId}`;
  return {
    rules: {
      book: { goesOn: "unnumbered" },
      trades: { goesOn: "unnumbered" },
      start: "subscribed",
      isUnordered: false,
      countsFrames: false,
    },
    // The endpoints fail over among themselves, so they count as one provider.
    providers: [{ stream: name, snapshots: name }],
    createLines: (providers) => {
      const endpoints = endpointsOf({ ...settings, isBackground: true }, (text) => providers[0].log(text));
      // The lines tick together, and share one request for the head.
      let asked: Promise<Header> | undefined;
      const head = (): Promise<Header> => (asked ??= endpoints.head().finally(() => (asked = undefined)));
      return providers.map((options) =>
        poolLine(async () => markets[options.symbol].stateAt(endpoints, await head()), options),
      );
    },
    read: (text, instrument, { receiveNs }) => {
      const pools = (parseExactJson(text) as Pool[]).map((pool) => magnified(pool, SCALE));
      const [bids, asks] = (["sell", "buy"] as const).map((side) =>
        levelsOf(markets[instrument.symbol], pools, side, instrument),
      );
      const marks = { sequence: 0, firstSequence: 0, previousSequence: 0, checksum: undefined };
      return [{ kind: "bookSnapshot", market: instrument.market, eventNs: receiveNs, receiveNs, bids, asks, ...marks }];
    },
  };
}

/** Each level doubles the size so far, at the price of what it adds, rounded against the taker. */
function levelsOf(
  market: PoolMarket,
  pools: readonly Pool[],
  side: "buy" | "sell",
  { tick, lot }: Pick<Instrument, "tick" | "lot">,
): { priceTicks: number; lots: number }[] {
  const levels: { priceTicks: number; lots: number }[] = [];
  const lotAmount = SCALE * parseUnits(lot.text, market.base.decimals);
  let before = { lots: 0, value: 0n };
  for (let total = 1; total <= LOTS_MAX; total *= 2) {
    const value = market.quoteFor(pools, side, BigInt(total) * lotAmount);
    if (value === undefined) break;
    const lots = total - before.lots;
    const [numerator, denominator] = market.ticksOf(
      { amount: BigInt(lots) * lotAmount, value: value - before.value },
      tick.text,
    );
    const priceTicks = Number((side === "buy" ? numerator + denominator - 1n : numerator) / denominator);
    const bestTicks = levels.at(0)?.priceTicks ?? priceTicks;
    if (priceTicks < 1 || priceTicks > PRICE_TICKS_MAX || Math.abs(priceTicks - bestTicks) > DEPTH_SHARE * bestTicks)
      break;
    const last = levels.at(-1);
    if (last === undefined || (side === "buy" ? priceTicks > last.priceTicks : priceTicks < last.priceTicks))
      levels.push({ priceTicks, lots });
    else last.lots += lots;
    before = { lots: total, value };
  }
  return levels;
}

function poolLine(readPools: () => Promise<readonly Pool[]>, options: FeedLineOptions): FeedLine {
  let session: { isUp: boolean; isReading: boolean } | undefined;
  let logged = "";
  const close = (): void => void (session = undefined);
  const read = async (): Promise<void> => {
    const own = session;
    if (own === undefined || own.isReading) return;
    own.isReading = true;
    const pools = await readPools().catch((error: unknown) => error as Error);
    own.isReading = false;
    if (own !== session) return;
    if (pools instanceof Error) {
      if (own.isUp || logged === "") options.log((logged = pools.message));
      close();
      return options.onDown();
    }
    if (!own.isUp) options.onUp();
    own.isUp = true;
    options.onText(exactJson(pools));
  };
  return {
    open: () => {
      session = { isUp: false, isReading: false };
      void read();
    },
    close,
    end: close,
    tick: () => void read(),
    requestSnapshot: read,
  };
}
