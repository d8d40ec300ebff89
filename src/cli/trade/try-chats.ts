import { existsSync } from "node:fs";
import { isatty } from "node:tty";
import { CULPRITS } from "../../loading/watchdog/culprits.ts";
import { tryChat } from "../../live/alerts/chat-queue.ts";
import type { DeskFolder } from "../../live/desk/desk-folder.ts";
import { readHeartbeat } from "../../live/desk/heartbeat.ts";
import { journaledStatus } from "../../live/halt/journaled-status.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { chatsOfDesk } from "./settle-terms.ts";

/** @throws {UserError} if one of a desk's chats refuses, a person is there to mend it, and the desk can wait for that */
export async function tryChats(desk: Scenario["desks"][number], folder: DeskFolder): Promise<void> {
  const chats = chatsOfDesk(desk);
  if (chats.length === 0 || !mayRefuseStart(folder)) return;
  await Promise.all(chats.map((chat) => tryChat(chat, "tradeswarm is starting a desk that reports here")));
}

function mayRefuseStart(folder: DeskFolder): boolean {
  if (!existsSync(folder.journal)) return true;
  // A service manager gives no terminal. After a crash, an order may have filled that the journal lacks.
  const isRestart = !isatty(0) || CULPRITS.length > 0 || readHeartbeat(folder)?.state === "trading";
  if (isRestart) return false;
  const status = journaledStatus(folder);
  return status !== undefined && "holdings" in status && status.holdings.length === 0;
}
