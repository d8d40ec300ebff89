import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { UserError } from "../../core/errors.ts";
import { DeskFolder } from "../../live/desk/desk-folder.ts";
import { readContact, findContact } from "../../live/desk/venue-contact.ts";
import { readHeartbeat } from "../../live/desk/heartbeat.ts";
import { announceExchanges } from "../../live/exchange-link/exchange-text.ts";

/** Default parent folder of the desks' folders. */
export const DESKS = "desks";

/**
 * The folder of the desk that a command is about: the one that was named, by itself or by its desk, or the only one that
 * there is.
 * @throws {UserError} where there is none, or more than one
 */
export function findDesk(named: string | undefined): DeskFolder {
  const folder = new DeskFolder(named === undefined ? onlyOf(foldersIn(DESKS)) : pathOf(named));
  // A running desk can be reached whatever has happened to its other files.
  if (!existsSync(folder.journal) && readHeartbeat(folder) === undefined) readContact(folder);
  announceExchanges(findContact(folder));
  return folder;
}

/** The desk of a strategy's file has a folder such as `dip-live-binance`. */
function pathOf(named: string): string {
  if (existsSync(named)) return named;
  const all = foldersIn(DESKS);
  if (all.includes(named)) return join(DESKS, named);
  const ofFile = all.filter((name) => name.startsWith(`${named}-live-`) || name.startsWith(`${named}-paper-`));
  return ofFile.length === 0 ? named : onlyOf(ofFile);
}

/** A start that was refused leaves a folder without a desk in it, which must not get in the way of a plain `kill`. */
function onlyOf(names: readonly string[]): string {
  const started = names.filter((name) => hasStarted(new DeskFolder(join(DESKS, name))));
  const found = started.length === 0 ? names : started;
  if (found.length === 1) return join(DESKS, found[0]);
  if (found.length === 0)
    throw new UserError(
      `there is no desk below ${DESKS}/: start one with tradeswarm paper FILE --exchange local, or name its folder with --desk`,
    );
  throw new UserError(
    `there are ${found.length} desks: say which with ${found.map((name) => `--desk ${join(DESKS, name)}`).join(" or ")}`,
  );
}

function hasStarted(folder: DeskFolder): boolean {
  return existsSync(folder.journal) || (readHeartbeat(folder) ?? findContact(folder)) !== undefined;
}

function foldersIn(path: string): readonly string[] {
  try {
    const entries = readdirSync(path, { withFileTypes: true });
    return entries
      .filter((entry) => entry.isDirectory())
      .map(({ name }) => name)
      .toSorted((a, b) => (a < b ? -1 : 1));
  } catch {
    return [];
  }
}
