import { existsSync } from "node:fs";
import type { ChatService } from "../../desk/monitor/escalation.ts";
import { ChatNotices } from "../../live/alerts/chat-notices.ts";
import { ExchangeDesk } from "../../live/exchange-link/exchange-desk.ts";
import type { ExchangeDeskOptions } from "../../live/exchange-link/open-accounts.ts";
import { ExchangeDown, waitForExchange } from "../../live/exchange-link/exchange-wait.ts";
import { onInterrupt } from "../shell/interrupt.ts";
import { withTitle } from "./desk-name.ts";

/**
 * Opens a desk's accounts. A desk that has traded waits while none of its exchanges answers; a new one may have a wrong address.
 * @param listen takes the chat's commands during such a wait
 * @returns undefined if the wait was interrupted
 */
export async function openExchanges(
  options: ExchangeDeskOptions,
  chats: readonly ChatService[],
  listen: () => Disposable | undefined,
): Promise<ExchangeDesk | undefined> {
  // Not even --quiet hides whose money is at risk.
  const open = (): Promise<ExchangeDesk> => ExchangeDesk.open(options, (text) => process.stderr.write(`${text}\n`));
  try {
    return await open();
  } catch (error) {
    if (!(error instanceof ExchangeDown) || !existsSync(options.folder.journal)) throw error;
    const { signal, release } = onInterrupt();
    await using notices = new ChatNotices(chats, options.log);
    using listeners = new DisposableStack();
    listeners.use(listen());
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
