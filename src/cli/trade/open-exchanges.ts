import { existsSync } from "node:fs";
import type { ChatService } from "../../desk/monitor/escalation.ts";
import { ChatNotices } from "../../live/alerts/chat-notices.ts";
import { ExchangeDesk, type ExchangeDeskOptions } from "../../live/exchange-link/exchange-desk.ts";
import { ExchangeDown, waitForExchange } from "../../live/exchange-link/exchange-wait.ts";
import { onInterrupt } from "../shell/interrupt.ts";
import { withTitle } from "./desk-name.ts";

/**
 * Opens a desk's accounts. A desk that has traded waits for an exchange that is down; a new one may have a wrong address.
 * @returns undefined if the wait was interrupted
 */
export async function openExchanges(
  options: ExchangeDeskOptions,
  chats: readonly ChatService[],
): Promise<ExchangeDesk | undefined> {
  // Not even --quiet hides whose money is at risk.
  const open = (): Promise<ExchangeDesk> => ExchangeDesk.open(options, (text) => process.stderr.write(`${text}\n`));
  try {
    return await open();
  } catch (error) {
    if (!(error instanceof ExchangeDown) || !existsSync(options.folder.journal)) throw error;
    const { signal, release } = onInterrupt();
    await using notices = new ChatNotices(chats, options.log);
    const exchanges = await waitForExchange(open, error, {
      ...options,
      signal,
      tell: (text) => notices.tell(withTitle(text, options.scenario)),
    }).finally(release);
    if (!signal.aborted) return exchanges;
    await exchanges?.close();
    return undefined;
  }
}
