import { setTimeout as sleep } from "node:timers/promises";
import { decimalGrid, formatOnGrid } from "../../core/decimal.ts";
import { marketOf } from "../../store/desk-journal/journal-database.ts";
import type { Connector, ExchangeOrder } from "../../connectors/connector.ts";
import { ConnectorError } from "../../connectors/connector.ts";
import type { ConnectorMemory } from "../../connectors/connector-memory.ts";
import { nearestSteps } from "../../connectors/remote/exchange-amounts.ts";
import type { DeskFolder } from "../desk/desk-folder.ts";
import type { ExchangeContact } from "../desk/venue-contact.ts";
import type { SparedOrders, VenueHalt } from "../halt/cancel-session.ts";
import { qtyHeld } from "./active-symbols.ts";
import type { ExchangeAccess } from "./exchange-access.ts";
import { accessExchange } from "./exchange-access.ts";
import { originUnixMsOf, readJournal } from "./exchange-journal.ts";
import { orderPrefixOf } from "./exchange-terms.ts";
import { askEach, openOrdersIn } from "./many-symbols.ts";
import type { MaySend } from "../../connectors/connector-error.ts";

const PATIENCE_MS = 10_000;
/** Longer than that, so that a venue which answers with errors is reported with them. */
const SILENCE_MS = 11_000;
const PAUSE_MS = 250;
/** A rate limit that counts by the minute is waited out. A ban lasts longer, and is reported. */
const RATE_LIMIT_MS_MAX = 65_000;
/** An order may be on its way when the first answer is made. */
const CLEAR_ANSWERS = 2;

/** A venue holds a request without answering it. */
class Silence extends Error {}

interface OrdersLeft {
  readonly resting: number;
  readonly spared?: SparedOrders;
}

export interface CancelScope {
  /** How the desk's ids begin. If it is unknown, all orders but stops are canceled. */
  readonly prefix?: string | undefined;
  /** Stops and other people's orders too. */
  readonly allOrders?: boolean | undefined;
  /** Called only if the connector keeps something in the journal. */
  readonly memory?: () => ConnectorMemory;
}

/** How the ids of a desk's orders begin; undefined if its journal cannot be read. */
export function ownPrefixIn(folder: DeskFolder, desk: string): string | undefined {
  try {
    const originMs = originUnixMsOf(readJournal(folder, marketOf));
    return originMs === 0 ? undefined : orderPrefixOf(desk, originMs);
  } catch {
    return undefined;
  }
}

/** The same for a journal that may not be the last. Without one all orders count, unless the account is shared. */
export function prefixOfAnyJournal(
  folder: DeskFolder,
  { desk, exchanges }: { readonly desk: string; readonly exchanges: readonly ExchangeContact[] },
): string | undefined {
  return exchanges.some(({ isShared }) => isShared === true) || ownPrefixIn(folder, desk) !== undefined
    ? desk
    : undefined;
}

/** Cancels a desk's orders but for its stops, without the desk, and asks until none rests. Any key that may trade will do. */
export async function cancelAtExchange(
  spec: ExchangeContact & { readonly maySend?: MaySend },
  { prefix = "", allOrders = false, memory }: CancelScope = {},
): Promise<VenueHalt> {
  const venue = spec.name;
  let connector: Connector | undefined;
  let access: ExchangeAccess | undefined;
  try {
    // A cancel needs no prices, so a provider's missing key must not stop it.
    access = await accessExchange({ ...spec, providers: undefined });
    connector = access.connect();
    if (memory !== undefined) connector.keepIn?.(memory());
    const canceledMs = performance.now();
    const isMeant = ({ clientOrderId, isStop }: ExchangeOrder): boolean =>
      isStop !== true && clientOrderId.startsWith(prefix);
    const left = await cancelUntilClear(
      connector,
      spec.instruments.map(({ symbol }) => symbol),
      // A wallet on a chain is the desk's alone.
      allOrders || connector.filters === undefined ? undefined : isMeant,
    );
    const holdings = await connector.holdings().catch(() => undefined);
    const positions = new Map<string, number>();
    const quantities: Record<string, string> = {};
    for (const { symbol, base, lot } of spec.instruments) {
      const qty = holdings && qtyHeld(holdings, { symbol, base });
      const lots = nearestSteps(qty ?? "0", decimalGrid(lot));
      if (lots === 0) continue;
      positions.set(symbol, lots);
      quantities[symbol] = formatOnGrid(lots, decimalGrid(lot));
    }
    return {
      venue,
      kind: "canceled",
      canceledMs,
      ...left,
      positions,
      quantities,
      ...(spec.isShared === true && !allOrders && { spared: left.spared ?? { stops: 0, others: 0 } }),
      ...(spec.isShared === true && { isShared: true }),
    };
  } catch (error) {
    if (error instanceof Silence) return { venue, kind: "failed", message: error.message, isSilent: true };
    return { venue, kind: "failed", message: access?.explain(error) ?? (error as Error).message };
  } finally {
    await connector?.close();
  }
}

/**
 * @param isMeant chooses the orders; all if left out
 * @returns how many of them still rest, and how many were spared
 */
export function cancelUntilClear(
  connector: Connector,
  symbols: readonly string[],
  isMeant?: (order: ExchangeOrder) => boolean,
): Promise<OrdersLeft> {
  return despiteRateLimit(() => cancelInTime(connector, symbols, isMeant));
}

async function cancelInTime(
  connector: Connector,
  symbols: readonly string[],
  isMeant?: (order: ExchangeOrder) => boolean,
): Promise<OrdersLeft> {
  const untilMs = performance.now() + PATIENCE_MS;
  for (let clear = 0; ; await sleep(PAUSE_MS)) {
    const listing = askUntil(async () => {
      await connector.synchronize();
      if (isMeant === undefined) await askEach(symbols, (symbol) => connector.cancelAll(symbol));
      return openOrdersIn(connector, symbols);
    }, untilMs);
    // Canceling everything takes a request or a transaction for each symbol, and so may take longer.
    const open = await (isMeant === undefined ? listing : unlessSilent(listing));
    const {
      meant = [],
      stops = [],
      others = [],
    } = Object.groupBy(open, (order) =>
      isMeant?.(order) !== false ? "meant" : order.isStop === true ? "stops" : "others",
    );
    clear = meant.length === 0 ? clear + 1 : 0;
    const isLate = performance.now() > untilMs;
    // An order may have ended meanwhile, so a refusal counts only at last.
    if (isMeant !== undefined)
      await askEach(meant, (order) => connector.cancel(order)).catch((error: unknown) => {
        if (isLate) throw error;
      });
    if (clear >= CLEAR_ANSWERS || isLate)
      return {
        resting: meant.length,
        ...(meant.length < open.length && { spared: { stops: stops.length, others: others.length } }),
      };
  }
}

async function unlessSilent<Answer>(answer: Promise<Answer>): Promise<Answer> {
  const silence = Promise.withResolvers<never>();
  const timer = setTimeout(() => silence.reject(new Silence(`no answer within ${SILENCE_MS / 1000} s`)), SILENCE_MS);
  try {
    return await Promise.race([answer, silence.promise]);
  } finally {
    clearTimeout(timer);
  }
}

/** Repeats a request that is safe to repeat, until it is answered or refused, or the time is up. */
export function persistently<Answer>(ask: () => Promise<Answer>): Promise<Answer> {
  return despiteRateLimit(() => askUntil(ask, performance.now() + PATIENCE_MS));
}

/** The desk that is being halted, or another program on its address, may have used up the rate limit. */
async function despiteRateLimit<Answer>(attempt: () => Promise<Answer>): Promise<Answer> {
  try {
    return await attempt();
  } catch (error) {
    const waitMs = error instanceof ConnectorError && error.outcome === "limited" ? error.retryAfterMs : 0;
    if (waitMs === 0 || waitMs > RATE_LIMIT_MS_MAX) throw error;
    await sleep(waitMs);
    return attempt();
  }
}

async function askUntil<Answer>(ask: () => Promise<Answer>, untilMs: number): Promise<Answer> {
  for (; ; await sleep(PAUSE_MS)) {
    try {
      return await ask();
    } catch (error) {
      if (performance.now() > untilMs || (error instanceof ConnectorError && error.outcome === "refused")) throw error;
    }
  }
}
