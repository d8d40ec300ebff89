import { DAY_MS } from "../core/bar-interval.ts";
import { csvRow } from "../results/report/results/csv-file.ts";
import { remember } from "../venues/broker/history.ts";
import { newToken } from "./api-keys.ts";

/** Per account. */
const DOWNLOADS_KEPT = 20;

/** A history that an account has asked for as a file. */
export class Download {
  /** It cannot be guessed, since the link needs no key. */
  readonly id = newToken();
  readonly expiresMs = Date.now() + 7 * DAY_MS;
  readonly #rows: () => readonly object[];

  constructor(rows: () => readonly object[]) {
    this.#rows = rows;
  }

  get csv(): string {
    const rows = this.#rows();
    // `csvRow` would take a negative amount for a formula.
    const cell = (value: unknown): string =>
      /^-[\d.]+$/.test(String(value)) ? String(value) : csvRow([String(value)]);
    return [Object.keys(rows.at(0) ?? {}), ...rows.map((row) => Object.values(row).map(cell))]
      .map((cells) => `${cells.join(",")}\n`)
      .join("");
  }
}

export class Downloads {
  readonly #byAccount = new Map<string, Download[]>();

  add(account: string, download: Download): void {
    const kept = this.#byAccount.get(account) ?? [];
    remember(kept, download, DOWNLOADS_KEPT);
    this.#byAccount.set(account, kept);
  }

  /** @param account the only account to look in */
  find(id: string, account?: string): Download | undefined {
    const kept = account === undefined ? [...this.#byAccount.values()].flat() : this.#byAccount.get(account);
    return kept?.find((download) => download.id === id && Date.now() < download.expiresMs);
  }
}
