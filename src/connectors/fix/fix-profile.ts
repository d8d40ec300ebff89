import { UserError } from "../../core/errors.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import type { RateLimit } from "../../desk/execution/send-budget.ts";
import type { FixMessage } from "../../fix/message.ts";
import type { FixVersion } from "../../fix/tags.ts";
import type { ConnectorError, ExchangeKeys, ExchangeSpec } from "../connector.ts";
import type { FixSettings } from "./fix-settings.ts";

/** A dialect of FIX: defaults for a venue's `fix`, and the few things that a scenario cannot say. */
export interface FixProfile extends FixSettings {
  /** `kept`: they outlast a connection. Otherwise each begins at 1, with ResetSeqNumFlag if `reset`. */
  readonly numbers: "kept" | "reset" | "restarted";
  /** Makes `$SIGNATURE` from the Logon's tags 34, 35, 49, 52 and 56. */
  readonly sign?: (keys: ExchangeKeys, header: Readonly<Record<number, string>>) => string;
  /** Where ClOrdID has a prescribed form. `fromWire` leaves other people's ids as they are. */
  readonly clientIds?: { toWire(id: string): string; fromWire(id: string): string };
  /** ExecID if left out. */
  readonly fillIdTag?: number;
  /** Reads the dialect's own codes in a refusal. Otherwise the standard's apply. */
  readonly refusalOf?: (message: FixMessage) => ConnectorError | undefined;
  /** Whether News announces the end of the connection. */
  readonly reconnectsOnNews?: boolean;
}

/** A profile with a venue's settings. */
export interface FixRoute extends FixProfile, Pick<ExchangeSpec, "maySend"> {
  readonly host: string;
  readonly port: number;
  readonly senderCompId: string;
  readonly targetCompId: string;
  readonly version: FixVersion;
  readonly tags: NonNullable<FixSettings["tags"]>;
}

/** Longer than a second, because the journal can bunch orders that the desk has paced evenly. */
const WINDOW_NS = 1_100 * NS_PER_MILLISECOND;

export function orderLimitsOf({ ordersPerSecond }: FixSettings): RateLimit[] {
  return ordersPerSecond === undefined ? [] : [{ messages: ordersPerSecond, windowNs: WINDOW_NS, counts: "messages" }];
}

/** @throws {UserError} if neither names the session */
export function routeOf(profile: FixProfile, { name, address, fix = {}, maySend }: ExchangeSpec): FixRoute {
  // A venue with an address must never reach the real exchange.
  const url = address === undefined || fix.feed !== undefined ? undefined : new URL(address);
  const standIn = url && {
    host: url.hostname.replaceAll(/[[\]]/g, ""),
    port: undefined,
    tls: url.protocol === "https:",
  };
  const given = { ...profile, ...standIn, ...fix };
  const { host, port, senderCompId, targetCompId, version = "FIX.4.4" } = given;
  if (host === undefined || port === undefined || senderCompId === undefined || targetCompId === undefined) {
    const missing = Object.entries({ host, port, senderCompId, targetCompId }).filter(
      ([, value]) => value === undefined,
    );
    const fields = missing.map(([field]) => `fix.${field}`).join(", ");
    throw new UserError(`${name}: the scenario's venue needs ${fields}; docs/live/fix.md has a scenario to copy`);
  }
  const tags = { ...profile.tags, ...fix.tags };
  for (const kind of Object.keys(tags) as (keyof typeof tags)[])
    tags[kind] = { ...profile.tags?.[kind], ...tags[kind] };
  const symbols = { ...profile.symbols };
  for (const [symbol, own] of Object.entries(fix.symbols ?? {})) symbols[symbol] = { ...symbols[symbol], ...own };
  return { ...given, host, port, senderCompId, targetCompId, version, tags, symbols, maySend };
}
