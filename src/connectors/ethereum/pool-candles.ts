import { BlockTimes } from "../../chain/rpc/block-times.ts";
import type { Endpoints } from "../../chain/rpc/endpoints.ts";
import { type PoolEvent, readPoolEvents, readPoolPrice, readShareSupply } from "../../chain/uniswap/pool-events.ts";
import { periodInUtc } from "../../core/bar-interval.ts";
import { errorMessage, UserError } from "../../core/errors.ts";
import type { CandleSpan, ExchangeCandle } from "../connector.ts";
import { type BlockEvents, type PoolsState, candlesOf } from "./block-candles.ts";
import type { PoolMarket } from "./pool-market.ts";

/** Providers limit the blocks or the logs of one request. The range is halved until they answer. */
const RANGE_BLOCKS_MAX = 8_192n;
/** A strategy does not wait longer for one page of its past. */
const READING_MS_MAX = 120_000;

interface BlockRange {
  readonly fromBlock: bigint;
  readonly toBlock: bigint;
}

/** Reads candles from the logs of a chain's pools. */
export class PoolCandles {
  readonly #endpoints: Endpoints;
  readonly #times: BlockTimes;
  #rangeBlocks = RANGE_BLOCKS_MAX;

  constructor(endpoints: Endpoints) {
    this.#endpoints = endpoints;
    this.#times = new BlockTimes(endpoints);
  }

  /** See `Exchange.candles`. @throws {UserError} if no endpoint serves logs */
  async read(market: PoolMarket, span: CandleSpan, onCut?: (why: string) => void): Promise<ExchangeCandle[]> {
    const { intervalMs } = span;
    const head = await this.#endpoints.head();
    // A candle is finished once no further block can fall into it.
    const finishedMs = Math.min(span.toMs, 1000 * (await this.#times.ofNext(head)));
    const toMs = periodInUtc(finishedMs, intervalMs).startMs;
    let fromMs = startFrom(span.fromMs, intervalMs);
    if (toMs <= fromMs) return [];

    const toBlock = (await this.#times.firstFrom(toMs / 1000, head.number)) - 1n;
    if (toBlock < 0n) return [];
    const firstBlock = await this.#times.firstFrom(fromMs / 1000, toBlock);
    const { events, fromBlock } = await this.#eventsOf(market, { fromBlock: firstBlock, toBlock });
    if (fromBlock > firstBlock) {
      fromMs = startFrom(1000 * (await this.#times.of(fromBlock - 1n)) + 1, intervalMs);
      onCut?.(`the endpoints are too slow for the logs before ${new Date(fromMs).toISOString()}`);
    }
    const start = await this.#stateBefore(market, { fromBlock, toBlock }, events);
    const blocks = await this.#dated([...Map.groupBy(events, ({ blockNumber }) => blockNumber).values()], intervalMs);
    return candlesOf(market, { start, blocks }, { intervalMs, fromMs, toMs });
  }

  /** The newest are read first, so `fromBlock` is later than was asked for if the time has run out. */
  async #eventsOf(market: PoolMarket, wanted: BlockRange): Promise<{ events: PoolEvent[]; fromBlock: bigint }> {
    const { keys, isShares: hasShares } = market;
    const pools = keys.map(({ address }) => address);
    const untilMs = performance.now() + READING_MS_MAX;
    const pages: PoolEvent[][] = [];
    let toBlock = wanted.toBlock;
    while (toBlock >= wanted.fromBlock && performance.now() < untilMs) {
      const leftBlocks = toBlock - wanted.fromBlock + 1n;
      const blocks = leftBlocks < this.#rangeBlocks ? leftBlocks : this.#rangeBlocks;
      const range = { pools, hasShares, fromBlock: toBlock - blocks + 1n, toBlock };
      try {
        pages.push(
          await this.#endpoints.agreed("the pool's logs", (client) => readPoolEvents(client, range), withoutTimes),
        );
        toBlock -= blocks;
      } catch (error) {
        // An outage fails here too, and leaves the range as it is.
        await this.#endpoints.head();
        if (blocks === 1n) throw this.#failure(error);
        this.#rangeBlocks = blocks / 2n;
      }
    }
    return { events: pages.toReversed().flat(), fromBlock: toBlock + 1n };
  }

  #failure(error: unknown): Error {
    this.#rangeBlocks = RANGE_BLOCKS_MAX;
    const message = errorMessage(error);
    return message.includes("has this method") ? new UserError(message) : new Error(message, { cause: error });
  }

  /** Most nodes keep only recent states. Without the earlier one, the later one shows what the events have not changed. */
  async #stateBefore(market: PoolMarket, range: BlockRange, events: readonly PoolEvent[]): Promise<PoolsState> {
    const before = range.fromBlock === 0n ? undefined : await this.#stateAt(market, range.fromBlock - 1n);
    if (before !== undefined) return before;
    const after = await this.#stateAt(market, range.toBlock);
    const moved = new Set(events.flatMap(({ pool, price }) => (price === undefined ? [] : [pool])));
    const minted = events.reduce((sum, { mintedShares = 0 }) => sum + mintedShares, 0);
    return {
      prices: market.keys.map(({ address }, hop) => (moved.has(address) ? undefined : after?.prices[hop])),
      supply: after?.supply === undefined ? undefined : after.supply - minted,
    };
  }

  #stateAt({ keys, isShares }: PoolMarket, blockNumber: bigint): Promise<PoolsState | undefined> {
    const state = this.#endpoints.agreed("the pool's price", async (client) => ({
      prices: await Promise.all(keys.map((key) => readPoolPrice(client, key, blockNumber))),
      supply: isShares ? await readShareSupply(client, keys[0], blockNumber) : undefined,
    }));
    return state.catch(() => undefined);
  }

  /** Gives each block the opening of its candle. Blocks between two of one candle need no call. */
  async #dated(blocks: readonly PoolEvent[][], intervalMs: number): Promise<BlockEvents[]> {
    if (blocks.length === 0) return [];
    const openMsOf = async ([{ blockNumber, seconds }]: readonly PoolEvent[]): Promise<number> =>
      periodInUtc(1000 * (seconds ?? (await this.#times.of(blockNumber))), intervalMs).startMs;
    const openMs = await openMsOf(blocks[0]);
    if (openMs === (await openMsOf(blocks[blocks.length - 1]))) return blocks.map((events) => ({ openMs, events }));
    const half = blocks.length >> 1;
    const earlier = await this.#dated(blocks.slice(0, half), intervalMs);
    return earlier.concat(await this.#dated(blocks.slice(half), intervalMs));
  }
}

/** The first opening at this time or later. */
function startFrom(timeMs: number, intervalMs: number): number {
  return periodInUtc(timeMs - 1, intervalMs).endMs;
}

/** Not all nodes tell a log's time. */
function withoutTimes(events: readonly PoolEvent[]): PoolEvent[] {
  return events.map((event) => ({ ...event, seconds: undefined }));
}
