import { createPrivateKey } from "node:crypto";
import type { Exchange as Client, MarketInterface } from "ccxt";
import { UserError } from "../../core/errors.ts";
import { nearest } from "../../core/suggestion.ts";
import type { ExchangeKeys, ExchangeSpec, InstrumentFilters } from "../connector.ts";
import type { Dialect, Params } from "./dialect.ts";
import { Transport } from "./transport.ts";
import { UNUSABLE_METHODS } from "./support.ts";
import { markFinishedCandles } from "./candles.ts";
import { proxyAgent } from "../../store/proxy.ts";
import { ConnectorError } from "../connector-error.ts";
import { DELISTED } from "../delistings.ts";

/** Checks of quiet books leave most of the rate limit to orders: they are this many usual requests, and this long, apart. */
const BOOK_CHECK_GAP = { requests: 5, msMin: 500 };

export type ClientClass = new (config: object) => Client;

export interface CcxtVenueOptions {
  readonly spec: ExchangeSpec;
  readonly kind: "spot" | "swap";
  readonly dialect: Dialect;
  readonly Client: ClientClass;
}

/** What a venue's feeds and connectors share: its addresses, markets, clock and rate limits. */
export class CcxtVenue {
  readonly options: CcxtVenueOptions;
  readonly transport: Transport;
  readonly #byName = new Map<string, MarketInterface>();
  #offsetMs = 0;
  #nextBookCheckMs = -Infinity;
  #loading: Promise<Client> | undefined;

  constructor(options: CcxtVenueOptions) {
    this.options = options;
    this.transport = new Transport(options.dialect, options.spec.address, () => this.nowMs(), options.spec.maySend);
  }

  nowMs(): number {
    return Date.now() + this.#offsetMs;
  }

  /** A ccxt client that works until the signal aborts. @throws {UserError} if a testnet is wanted and there is none */
  client(signal: AbortSignal, keys?: ExchangeKeys): Client {
    const { spec, kind, dialect, Client } = this.options;
    const client = new Client({
      ...(keys && { apiKey: keys.key, secret: secretOf(keys), password: keys.passphrase }),
      enableRateLimit: false,
      // On some exchanges ccxt would add a fee of its own to each order.
      options: { defaultType: kind, maxRetriesOnFailure: 0, adjustForTimeDifference: false, builderFee: false },
    });
    if (spec.testnet === true) useTestnet(client, spec);
    client.urls = JSON.parse(JSON.stringify(client.urls), (_key, value: unknown) =>
      typeof value === "string" && value.includes("://") ? this.transport.redirect(value) : value,
    ) as Client["urls"];
    // Some exchanges hand out the addresses of their sockets at run time.
    const socketTo = client.client.bind(client);
    client.client = (url = "") => {
      signal.throwIfAborted();
      return socketTo(this.transport.redirect(url));
    };
    client.getHttpAgentIfNeeded = proxyAgent;
    client.milliseconds = () => this.nowMs();
    client.seconds = () => Math.floor(this.nowMs() / 1_000);
    client.log = () => undefined;
    // ccxt's timers for renewing tokens would keep the process alive.
    client.delay = (ms: number, method: unknown, ...args: unknown[]) => {
      setTimeout(() => {
        if (!signal.aborted) void client.spawn(method, ...args);
      }, ms).unref();
    };
    this.transport.attach(client, signal);
    for (const method of UNUSABLE_METHODS.get(spec.exchange) ?? []) client.has[method] = false;
    markFinishedCandles(client, dialect);
    dialect.prepare?.(client, kind);
    return client;
  }

  /** Counts a check of a quiet book, if one may be made now. */
  admitsBookCheck({ rateLimit = 0 }: Client, nowMs: number): boolean {
    if (nowMs < this.#nextBookCheckMs) return false;
    this.#nextBookCheckMs = nowMs + Math.max(BOOK_CHECK_GAP.msMin, BOOK_CHECK_GAP.requests * rateLimit);
    return true;
  }

  /** Gives a client the markets, which are fetched once for all. */
  async load(client: Client): Promise<void> {
    this.#loading ??= this.#fetchMarkets(client).catch((error: unknown) => {
      this.#loading = undefined;
      throw error;
    });
    const source = await this.#loading;
    if (client.markets !== source.markets) client.setMarketsFromExchange(source);
  }

  /** Reads the markets again. One of the venue's that has gone stays as inactive, so that the others can still be traded. */
  async reload(client: Client): Promise<void> {
    const before = this.symbolsOf(client).map((symbol) => this.marketOf(client, symbol));
    const markets = await client.loadMarkets(true);
    const gone = before
      .filter(({ symbol }) => !(symbol in markets))
      .map((market) => ({ ...market, active: false, info: { ...(market.info as object), status: DELISTED } }));
    if (gone.length > 0) client.setMarkets([...Object.values(markets), ...gone], client.currencies);
    this.#loading = Promise.resolve(client);
  }

  async synchronize(client: Client): Promise<void> {
    if (client.has["fetchTime"] !== true) return;
    const beforeMs = Date.now();
    const timeMs = await client.fetchTime();
    if (timeMs === undefined) throw new Error("the exchange did not give its time");
    // The offset stays while it fits the measurement, so a slow answer or one in whole seconds cannot make it worse.
    const [low, high] = [timeMs - Date.now(), timeMs + (timeMs % 1_000 === 0 ? 1_000 : 1) - beforeMs];
    if (this.#offsetMs < low || this.#offsetMs > high) this.#offsetMs = Math.round((low + high) / 2);
  }

  /** The spec's symbols, without those that were delisted before the markets were first read. */
  symbolsOf(client: Client): string[] {
    return this.options.spec.instruments.filter((each) => !this.#isGone(client, each)).map(({ symbol }) => symbol);
  }

  /** The last filters of a symbol that was delisted before the markets were first read. */
  lastListingIfGone(client: Client, symbol: string): InstrumentFilters | undefined {
    const given = this.options.spec.instruments.find((each) => each.symbol === symbol);
    return given !== undefined && this.#isGone(client, given) ? given.lastListed : undefined;
  }

  #isGone({ markets }: Client, { lastListed }: ExchangeSpec["instruments"][number]): boolean {
    return lastListed !== undefined && markets !== undefined && !(this.#unified(lastListed) in markets);
  }

  #unified({ base, quote }: { readonly base: string; readonly quote: string }): string {
    return this.options.kind === "spot" ? `${base}/${quote}` : `${base}/${quote}:${quote}`;
  }

  /** Finds an instrument's market by its assets, or else by its name. @throws {UserError} if there is none, or they differ */
  marketOf(client: Client, symbol: string): MarketInterface {
    const { spec, kind } = this.options;
    const given = spec.instruments.find((each) => each.symbol === symbol);
    if (given !== undefined && this.#isGone(client, given))
      throw new ConnectorError("refused", `${client.id} no longer lists ${symbol}`);
    const { base, quote } = given && given.base !== "" && given.quote !== "" ? given : this.#named(client, symbol);
    const market = client.markets?.[this.#unified({ base, quote })] as MarketInterface | undefined;
    if (market === undefined)
      throw new UserError(
        `${symbol}: ${client.id} lists no ${kind === "spot" ? "spot market" : "linear perpetual"} ${base}/${quote}`,
      );
    if (market.id !== symbol && client.markets_by_id?.[symbol] !== undefined)
      throw new UserError(`${symbol}: its base and quote select ${market.id}, which is another market of ${client.id}`);
    return market;
  }

  /** Takes the exchange's own name, or the two assets with or without a separator. */
  #named(client: Client, symbol: string): MarketInterface {
    const known = this.#byName.get(symbol);
    if (known !== undefined) return known;
    const { kind } = this.options;
    const markets = (Object.values(client.markets ?? {}) as MarketInterface[]).filter(
      (market) => market[kind] === true && market.inverse !== true,
    );
    const exact = markets.filter(
      ({ id, info }) => id === symbol || (info as Params | undefined)?.["altname"] === symbol,
    );
    const found =
      exact.length > 0
        ? exact
        : markets.filter(({ base, quote }) => ["", "-", "_", "/"].some((mark) => base + mark + quote === symbol));
    if (found.length > 1)
      throw new UserError(`${symbol} may mean ${found.map(({ id }) => id).join(" or ")}: give its base and quote`);
    if (found.length === 0) {
      const near = nearest(
        symbol,
        markets.map(({ base, quote }) => base + quote),
      );
      throw new UserError(
        `${symbol}: ${client.id} lists no such ${kind === "spot" ? "spot market" : "linear perpetual"}${near === undefined ? "" : `; did you mean ${near}?`}`,
      );
    }
    this.#byName.set(symbol, found[0]);
    return found[0];
  }

  async #fetchMarkets(client: Client): Promise<Client> {
    await this.synchronize(client);
    // Without the reload, ccxt would return an earlier failure for ever.
    const markets = Object.values(await client.loadMarkets(true));
    // Nothing can be asked about a market that ccxt lacks, so an empty listing must not pass for a delisting.
    const lacksSome = this.options.spec.instruments.some((each) => this.#isGone(client, each));
    if (lacksSome && !markets.some((market) => market?.[this.options.kind] === true))
      throw new ConnectorError("unknown", `${client.id} lists no markets`);
    return client;
  }
}

/** ccxt accepts the sandbox mode even for exchanges that have no address for it. */
function useTestnet(client: Client, { name }: ExchangeSpec): void {
  const before = JSON.stringify([client.urls.api, client.headers]);
  if (Object.keys(client.urls.test ?? {}).length > 0) client.setSandboxMode(true);
  if (JSON.stringify([client.urls.api, client.headers]) === before)
    throw new UserError(`${name}: ccxt knows no testnet of ${client.id}: use tradeswarm paper, without testnet`);
}

/** A key in PEM may come on one line, with `\n` for its line ends. ccxt reads an EC key in SEC 1 only. */
function secretOf({ secret }: ExchangeKeys): string {
  if (!secret.includes("-----BEGIN")) return secret;
  const pem = secret.replaceAll(/(?:\\r)?\\n/g, "\n").trim();
  try {
    const key = createPrivateKey(pem);
    return key.asymmetricKeyType === "ec" ? key.export({ type: "sec1", format: "pem" }) : pem;
  } catch {
    throw new UserError("the secret begins like a private key in PEM, and cannot be read as one");
  }
}
