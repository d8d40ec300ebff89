import { existsSync } from "node:fs";
import { z } from "zod";
import { UserError } from "../../core/errors.ts";
import { type DeskFolder, readText, replaceFile } from "../../live/desk/desk-folder.ts";
import { exchangeModeOf } from "../../live/desk/venue-contact.ts";
import { readJournal } from "../../live/exchange-link/exchange-journal.ts";
import { marketOf } from "../../store/desk-journal/journal-database.ts";

const FILE = "terms.json";

const keptTerms = z.object({
  account: z.enum(["live", "paper"]),
  /** `earlier`: the desk began when `cash` counted only on paper. */
  uses: z.enum(["cash", "wholeAccount", "earlier"]),
  /** In which it counts, so that a start need not ask an exchange that may be down. */
  asset: z.string().optional(),
  /** The last `--cash`, and what the scenario stated then. */
  given: z.object({ cash: z.number().positive(), stated: z.number().optional() }).optional(),
});

/** How much of its account a desk was given. That holds at later starts, until an option changes it. */
export type KeptTerms = z.output<typeof keptTerms>;
export type AccountKind = KeptTerms["account"];

/** @returns undefined for a desk that has not traded on such an account yet */
export function readKeptTerms(folder: DeskFolder, account: AccountKind): KeptTerms | "damaged" | undefined {
  if (!hasJournalOf(folder, account)) return undefined;
  try {
    const text = readText(folder.file(FILE));
    const kept = text === undefined ? undefined : keptTerms.parse(JSON.parse(text));
    return kept?.account === account ? kept : { account, uses: "earlier" };
  } catch {
    return "damaged";
  }
}

/** @throws {UserError} where the disk does not take a change */
export function keepTerms(folder: DeskFolder, terms: KeptTerms): void {
  if (terms.uses === "earlier") return;
  const text = `${JSON.stringify(terms)}\n`;
  folder.create();
  if (!holds(folder.file(FILE), text)) replaceFile(folder.file(FILE), text);
}

function holds(path: string, text: string): boolean {
  try {
    return readText(path) === text;
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return false;
  }
}

/** A scenario's paper and live desks share a folder, and the journal of the one makes way for the other's. */
function hasJournalOf(folder: DeskFolder, account: AccountKind): boolean {
  if (!existsSync(folder.journal)) return false;
  try {
    return readJournal(folder, marketOf).startsWith(`${account}-`);
  } catch {
    // The desk says what is wrong with its journal.
    return exchangeModeOf(folder) === account;
  }
}
