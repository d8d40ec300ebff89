import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { get } from "node:http";
import { createInterface } from "node:readline";
import type { Update } from "../runs/dashboard/protocol.ts";
import { reduce } from "../runs/dashboard/reduce.ts";
import type { DashboardState } from "../runs/dashboard/state.ts";

export const WHOLE_DESK = { desk: "alpha", scope: "portfolio", name: "portfolio" } as const;

/** Talks to a dashboard's server as the page does. */
export class DashboardClient {
  readonly #url: URL;
  #state: DashboardState | undefined;
  #lastEventId = "";
  #commands = 0;
  snapshots = 0;

  constructor(url: string) {
    this.#url = new URL(url);
  }

  get credentials(): { authorization: string } {
    return { authorization: `Bearer ${this.#url.hash.replace("#token=", "")}` };
  }

  /** Resumes the stream, and follows it until the state meets the condition. */
  async until(isMet: (state: DashboardState) => boolean): Promise<DashboardState> {
    const request = get(new URL("/api/stream", this.#url), {
      headers: { ...this.credentials, "last-event-id": this.#lastEventId },
    });
    const [response] = (await once(request, "response")) as [IncomingMessage];
    const lines = createInterface(response);
    try {
      for await (const line of lines) {
        if (line.startsWith("id: ")) this.#lastEventId = line.slice(4);
        if (!line.startsWith("data: ")) continue;
        const update = JSON.parse(line.slice(6)) as Update;
        if (update.kind === "snapshot") this.snapshots++;
        this.#state = reduce(this.#state, update);
        if (isMet(this.#state)) return this.#state;
      }
      throw new Error("the stream ended first");
    } finally {
      lines.close();
      response.destroy();
    }
  }

  async get<T = DashboardState>(path: string): Promise<T> {
    return (await (await this.request(path)).json()) as T;
  }

  request(path: string): Promise<Response> {
    return fetch(new URL(path, this.#url), { headers: this.credentials });
  }

  async post(command: object | string): Promise<{ error?: string; state?: string }> {
    const response = await fetch(new URL("/api/commands", this.#url), {
      method: "POST",
      headers: this.credentials,
      body: typeof command === "string" ? command : JSON.stringify(command),
    });
    return (await response.json()) as object;
  }

  /** Sends a command and waits until it is acknowledged. @throws {Error} if it is refused or fails */
  async perform(command: object, key = `key-${++this.#commands}`): Promise<DashboardState> {
    const { error } = await this.post({ key, ...command });
    if (error !== undefined) throw new Error(error);
    return this.until(({ status }) => {
      const found = status.commands.find((each) => each.key === key);
      if (found?.state === "failed") throw new Error(found.detail);
      return found?.state === "acknowledged";
    });
  }
}
