// Which code a start of a desk takes, and what is said about it.
import { errorText } from "../../core/errors.ts";
import { printable } from "../../core/printable.ts";
import type { ChatService } from "../../desk/monitor/escalation.ts";
import { ChatNotices } from "../../live/alerts/chat-notices.ts";
import { type CodePlace, DeskCode } from "../../live/code/desk-code.ts";
import type { DeskFolder } from "../../live/desk/desk-folder.ts";
import { CULPRITS } from "../../loading/watchdog/culprits.ts";
import { resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { commandLine } from "../shell/shell-word.ts";
import type { LiveCommandOptions } from "./live-options.ts";
import { viewOf } from "../../loading/code/kept-code.ts";
import { isSwarmFile, readSwarmFile } from "../../loading/inputs/swarm-file.ts";

const LOOK_MS = 100;

export function codePlaceOf(folder: DeskFolder, { paper }: Pick<LiveCommandOptions, "paper">): CodePlace {
  return { folder, account: paper === true ? "paper" : "live" };
}

/** Only a person's start takes the user's files. @throws {UserError} if the desk's copy is damaged */
export function codeOfStart(file: string, folder: DeskFolder, options: LiveCommandOptions): DeskCode {
  const place = codePlaceOf(folder, options);
  if (options.keptCode === true || CULPRITS.length > 0) return DeskCode.ofDesk(file, place, "kept");
  return options.standby === true ? DeskCode.ofDesk(file, place, "fromFile") : DeskCode.ofPerson(file, folder);
}

/** Takes a strategy's file, a list of them, or a swarm's file and then the members that it names. @throws {UserError} */
export function takeFiles(code: DeskCode, files: readonly string[]): void {
  const paths = files.map((file) => resolve(file));
  code.takeAgents(paths);
  if (paths.length > 1 || !isSwarmFile(paths[0])) return;
  code.takeAgents(readSwarmFile(files[0]).members.map(({ file }) => viewOf(file).original));
}

export function keyWarnings({ filesWithKeys }: DeskCode): string[] {
  return filesWithKeys.map(
    (path) => `${path} holds a key, so the desk keeps no copy of it, and reads it at each restart`,
  );
}

/** Makes this process run a copy of the code, and says so if the user's files differ from it. @throws {UserError} */
export function openCode(code: DeskCode, folder: DeskFolder): void {
  code.pin(folder);
  const difference = differenceText(code, folder);
  if (difference !== undefined) process.stderr.write(`warning: ${difference}\n`);
}

function differenceText(code: DeskCode, folder: DeskFolder): string | undefined {
  const names = code.differences();
  if (names.length === 0) return undefined;
  const adopt = commandLine(["adopt", ...code.ownFiles, "--desk", resolve(folder.path)]);
  const verb = names.length === 1 ? "differs" : "differ";
  const advice = code.areEditsAdopted(folder)
    ? "The edit is adopted, and waits for a restart of the command or the service"
    : `To trade the edit, start the command again; a service with --kept-code first needs ${adopt}`;
  return printable(`it trades the kept code, from which ${names.join(", ")} now ${verb}. ${advice}`);
}

interface Leader {
  readonly desk: string;
  /** Begins each message in a chat. */
  readonly label: string;
  readonly chats: readonly ChatService[];
  readonly log: (text: string) => void;
  /** Whether the start may still be refused, as it is if a removed agent turns out to hold something. */
  readonly mayBeRefused: () => boolean;
  /** Ends with the desk. */
  readonly signal: AbortSignal;
}

/** Keeps the code of a desk that has won the lead, and tells of any change. It never ends the desk. */
export async function confirmCode(
  code: DeskCode,
  place: CodePlace,
  { desk, label, chats, log, mayBeRefused, signal }: Leader,
): Promise<void> {
  // Code with which the desk cannot start must not replace the copy that a service starts with.
  while (mayBeRefused()) {
    if (signal.aborted) return;
    await sleep(LOOK_MS);
  }
  const news: string[] = [];
  try {
    const changed = code.confirm(place, desk);
    if (changed.length > 0)
      news.push(printable(`the code has changed since the last start, and trades as it is now: ${changed.join(", ")}`));
  } catch (error) {
    news.push(`its code could not be kept, so a restart may trade earlier code: ${errorText(error)}`);
  }
  for (const text of news) process.stderr.write(`warning: ${text}\n`);
  const difference = differenceText(code, place.folder);
  if (difference !== undefined) news.push(difference);
  if (news.length === 0) return;
  await using notices = new ChatNotices([...new Set(chats)], log);
  for (const text of news) notices.tell(`${label}: ${text}`);
}
