import { formatUnits, parseEther } from "viem";
import { ChainError } from "../../chain/errors.ts";
import type { Endpoints, Header } from "../../chain/rpc/endpoints.ts";
import type { PoolMarket } from "./pool-market.ts";

/** The prices at which gas is valued: those of the chain's wrapped coin, such as WETH, in each quote asset. */
export class EtherPrices {
  readonly #markets: Readonly<Record<string, PoolMarket>>;
  readonly #wrapped: string;
  readonly #last = new Map<string, string>();

  /** @param markets a route from the wrapped coin to each quote asset, by its symbol */
  constructor(wrapped: string, markets: Readonly<Record<string, PoolMarket>>) {
    this.#wrapped = wrapped;
    this.#markets = markets;
  }

  /** A pool that has run dry keeps its last price. @throws {ChainError} if it never had one */
  async read(quote: string, endpoints: Endpoints, head: Header): Promise<string> {
    if (quote === this.#wrapped) return "1";
    const market = this.#markets[quote];
    const cost = market.quoteFor(await market.stateAt(endpoints, head), "buy", parseEther("0.01"));
    const price = cost === undefined ? this.#last.get(quote) : formatUnits(100n * cost, market.quote.decimals);
    if (price === undefined)
      throw new ChainError(`gas cannot be valued: the pool of ${this.#wrapped} and ${quote} is empty`);
    this.#last.set(quote, price);
    return price;
  }
}
