import { existsSync } from "node:fs";
import { withOptionalPackages } from "../../store/optional-package.ts";
import type { ClientClass } from "./ccxt-venue.ts";
import { CCXT_RELEASE } from "./listing.ts";

/** The class of an exchange, or else the ids of all that ccxt has. */
export type LoadedClient = { readonly Client: ClientClass } | { readonly knownIds: readonly string[] };

/**
 * Loads an exchange's class, with WebSockets where ccxt has them. The package exports only all exchanges at once, which take
 * 75 MiB more in each process. So the exchange's own file is tried first.
 * @param exchange its name in messages
 * @throws {UserError} if ccxt is missing
 */
export async function loadClientClass(id: string, exchange: string): Promise<LoadedClient> {
  const file = ownFileOf(id);
  if (file !== undefined) return { Client: ((await import(file.href)) as { default: ClientClass }).default };
  const { default: ccxt } = await withOptionalPackages(
    `the exchange ${exchange}`,
    [`ccxt@${CCXT_RELEASE.version}`],
    () => import("ccxt"),
  );
  const knownIds = ccxt.exchanges as unknown as readonly string[];
  if (!knownIds.includes(id)) return { knownIds };
  return { Client: (Reflect.get(ccxt.pro, id) ?? Reflect.get(ccxt, id)) as ClientClass };
}

/** Undefined if ccxt is missing, lacks that exchange, or has moved its files. */
function ownFileOf(id: string): URL | undefined {
  if (!/^[a-z\d]+$/.test(id)) return undefined;
  try {
    const main = import.meta.resolve("ccxt");
    return [`src/pro/${id}.js`, `src/${id}.js`].map((path) => new URL(path, main)).find((url) => existsSync(url));
  } catch {
    return undefined;
  }
}
