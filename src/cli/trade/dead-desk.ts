import { WATCHER } from "../../desk/monitor/kill-sources.ts";
import type { DeskFolder } from "../../live/desk/desk-folder.ts";
import { hasLostFolder } from "../../live/desk/folder-owner.ts";
import { findContact } from "../../live/desk/venue-contact.ts";
import { haltFromOutside } from "../../live/halt/halt-from-outside.ts";
import { haltText } from "../operate/halt-text.ts";

/** Halts a desk at its exchanges as its watcher would have, and says how that went. */
export async function haltDeadDesk(folder: DeskFolder): Promise<void> {
  const halt = await haltFromOutside(folder, WATCHER, findContact(folder), { maySend: () => !hasLostFolder(folder) });
  process.stderr.write(`${haltText(halt)}\n`);
}
