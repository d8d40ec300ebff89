import { hash } from "node:crypto";
import { mkdirSync, readdirSync, realpathSync, rmSync, statSync, utimesSync } from "node:fs";
import { homedir } from "node:os";
import { join, resolve } from "node:path";
import { z } from "zod";
import { isGone, thisProcess } from "../../store/desk-journal/process-identity.ts";
import type { DeskFolder } from "../desk/desk-folder.ts";
import { readText, replaceFile } from "../desk/desk-folder.ts";
import type { CheckedAccount } from "./exchange-access.ts";
import type { OtherDesk } from "./other-desks.ts";

const RENEWAL_MS = 10_000;
/** A claim that was not renewed for so long is of another boot or container, whose processes cannot be looked at. */
const STALE_MS = 6 * RENEWAL_MS;

type Claim = z.infer<typeof claimSchema>;
const claimSchema = z.object({
  /** A digest. */
  account: z.string(),
  contracts: z.array(z.string()),
  desk: z.string(),
  folder: z.string(),
  /** Its journal's, which a standby shares; empty until there is one. */
  market: z.string(),
  sinceMs: z.number(),
  host: z.string(),
  process: z.int(),
  started: z.string(),
});

interface Claimant {
  readonly desk: string;
  readonly folder: DeskFolder;
  readonly market: string;
}

/** Tells the user's other desks on this machine which contracts a desk trades. While it is flat, the exchange does not show that. */
export class ContractClaim {
  readonly #folder = join(homedir(), ".tradeswarm", "contracts");
  readonly #file: string;
  readonly #renewal: NodeJS.Timeout;
  /** The desk's symbols, by the exchange's names for them. */
  readonly #symbols: ReadonlyMap<string, string>;
  #claim: Claim;

  /** @throws {Error} if the claim cannot be written */
  constructor({ spec, facts }: Pick<CheckedAccount, "spec" | "facts">, { desk, folder, market }: Claimant) {
    const server = spec.exchange === "fix" ? [spec.fix?.host, spec.fix?.port] : (spec.address ?? spec.exchange);
    const contracts = facts.instruments.filter(({ isContract }) => isContract === true);
    this.#symbols = new Map(contracts.map(({ symbol, listedAs }) => [listedAs?.id ?? symbol, symbol]));
    this.#claim = {
      account: hash("sha256", JSON.stringify([server, spec.testnet === true, facts.account])).slice(0, 16),
      contracts: [...this.#symbols.keys()],
      desk,
      folder: resolve(folder.path),
      market,
      sinceMs: Date.now(),
      ...thisProcess(),
    };
    const name = hash("sha256", JSON.stringify([spec.name, this.#claim])).slice(0, 16);
    this.#file = join(this.#folder, `${this.#claim.account}-${name}.json`);
    mkdirSync(this.#folder, { recursive: true, mode: 0o700 });
    this.bindTo(market);
    this.#renewal = setInterval(() => this.#renew(), RENEWAL_MS).unref();
  }

  /** The desks that run with an earlier claim. Of two that start together, only the later one finds the other. */
  rivals(): OtherDesk[] {
    const own = this.#claim;
    const files = readdirSync(this.#folder).filter((name) => name.endsWith(".json"));
    return files.flatMap((name) => {
      const claim = runningClaimIn(join(this.#folder, name));
      if (claim?.account !== own.account || isSameDesk(claim, own)) return [];
      if ((claim.sinceMs - own.sinceMs || claim.process - own.process) > 0) return [];
      const sign = `runs on this machine, from ${claim.folder}`;
      const symbols = claim.contracts.flatMap((contract) => this.#symbols.get(contract) ?? []);
      return symbols.map((symbol) => ({ symbol, name: claim.desk, sign, folder: claim.folder }));
    });
  }

  bindTo(market: string): void {
    this.#claim = { ...this.#claim, market };
    replaceFile(this.#file, JSON.stringify(this.#claim));
  }

  release(): void {
    clearInterval(this.#renewal);
    rmSync(this.#file, { force: true });
  }

  #renew(): void {
    try {
      if (statSync(this.#file, { throwIfNoEntry: false }) === undefined) this.bindTo(this.#claim.market);
      else utimesSync(this.#file, new Date(), new Date());
    } catch {
      // A desk must go on trading, and its orders still show it at the exchange.
    }
  }
}

/** Removes the file if its desk has ended without doing so. */
function runningClaimIn(file: string): Claim | undefined {
  try {
    const claim = claimSchema.parse(JSON.parse(readText(file) ?? ""));
    if (!isGone(claim) && Date.now() - statSync(file).mtimeMs < STALE_MS) return claim;
    rmSync(file, { force: true });
  } catch {
    // It was released meanwhile, or is no claim.
  }
  return undefined;
}

function isSameDesk(one: Claim, other: Claim): boolean {
  if (one.market !== "" && one.market === other.market && one.desk === other.desk) return true;
  return realPathOf(one.folder) === realPathOf(other.folder);
}

function realPathOf(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    // A new desk has no folder yet.
    return path;
  }
}
