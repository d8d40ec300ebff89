// What a start with other exchanges, or another division of the cash, would leave behind.
import { existsSync, readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { UserError } from "../../core/errors.ts";
import { DeskFolder } from "../../live/desk/desk-folder.ts";
import { findContact } from "../../live/desk/venue-contact.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { commandLine } from "../shell/shell-word.ts";
import { divisionText } from "./cash-division.ts";
import type { Mode } from "./trade-plan.ts";

export interface Restart {
  readonly mode: Mode;
  /** The desk's folder. */
  readonly path: string;
  /** Whether `--cash` names each exchange's part. */
  readonly namesParts: boolean;
}

/** @returns warnings @throws {UserError} for other exchanges, or for money that would have to move between them */
export function checkRestart(last: Scenario, next: Scenario, restart: Restart): string[] {
  if (last.venues.length === 1 && next.venues.length === 1) return [];
  const { mode, path, namesParts } = restart;
  if (exchangesText(last) !== exchangesText(next))
    throw new UserError(
      `${path} trades at ${exchangesText(last)}, found ${exchangesText(next)}. A desk keeps its exchanges and their order: start it as before, or close its positions and use another --desk${mode === "live" ? "" : ", or begin anew with --fresh"}`,
    );
  checkMembers(last, next);

  const before = last.desks[0].division ?? {};
  const after = next.desks[0].division ?? {};
  const lowered = Object.keys(before).find((venue) => after[venue] < before[venue]);
  const raised = Object.keys(before).find((venue) => after[venue] > before[venue]);
  if ((lowered ?? raised) === undefined) return [];
  const change = `${path} had ${divisionText(before)}, and is now given ${divisionText(after)}`;
  if (lowered === undefined || raised === undefined || (mode === "live" && namesParts))
    return [`${change}. Nothing is transferred or sold for that, and exits go on working`];
  const parts = Object.entries(after).flatMap(([venue, part]) =>
    part > 0 ? `--cash ${venue.toLowerCase()}=${part}` : [],
  );
  const remedy = mode === "live" ? `move it yourself and say ${parts.join(" ")}` : "begin anew with --fresh";
  throw new UserError(
    `${change}. The desk cannot move money from ${lowered.toLowerCase()} to ${raised.toLowerCase()}: start it as before, or ${remedy}`,
  );
}

/**
 * A folder is named after its exchanges, so one more or one fewer begins a new desk.
 * @param prefix how the folders of the same file and mode begin
 */
export function earlierDeskWarnings(folder: DeskFolder, prefix: string, { venues }: Scenario): string[] {
  const parent = dirname(folder.path);
  const names = existsSync(parent) ? readdirSync(parent).filter((name) => name.startsWith(prefix)) : [];
  return names.flatMap((name) => {
    const other = new DeskFolder(join(parent, name));
    const contact = other.path === folder.path ? undefined : findContact(other);
    const exchanges = contact !== undefined && "exchanges" in contact ? contact.exchanges : [];
    const shared = exchanges.find((each) =>
      venues.some(({ exchange, testnet }) => exchange === each.exchange && testnet === each.testnet),
    );
    if (shared === undefined || (exchanges.length === 1 && venues.length === 1)) return [];
    return `this is a new desk, and does not take over what ${other.path} holds at ${shared.exchange}. See that with ${commandLine(["status", "--desk", other.path])}`;
  });
}

function exchangesText({ venues }: Scenario): string {
  return venues.map(({ name }) => name.toLowerCase()).join(" and ");
}

function checkMembers(last: Scenario, next: Scenario): void {
  const placesOf = ({ desks: [{ swarm }], venues }: Scenario): Map<string, string> => {
    const all = venues.map(({ name }) => name);
    const members = Object.keys(swarm?.weights ?? {});
    return new Map(members.map((name) => [name, (swarm?.venues?.[name] ?? all).join(" and ").toLowerCase()]));
  };
  const places = placesOf(next);
  for (const [member, before] of placesOf(last)) {
    const after = places.get(member) ?? before;
    if (after !== before)
      throw new UserError(
        `the member ${member} has its money and positions at ${before}, found ${after}: give it weight 0 there, and add a member of another name`,
      );
  }
}
