import type { ChatService } from "../../desk/monitor/escalation.ts";
import { chatTime } from "./alert-message.ts";
import { AlertSender } from "./alert-sender.ts";

/** Sends news of a desk that does not run. A chat that is down gets them later, until a few seconds after the disposal. */
export class ChatNotices implements AsyncDisposable {
  readonly #chats: readonly ChatService[];
  readonly #sender: AlertSender;

  constructor(chats: readonly ChatService[], log: (text: string) => void) {
    this.#chats = chats;
    this.#sender = new AlertSender({ log, onOutcome: () => undefined });
  }

  tell(text: string): void {
    for (const chat of this.#chats)
      this.#sender.tell(chat, { kind: "alert", text: `${text} (${chatTime(Date.now())})` });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#sender.close();
  }
}
