import { once } from "node:events";
import type { IncomingHttpHeaders } from "node:http";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";

import { onTestFinished } from "vitest";

export interface Received {
  readonly url: string | undefined;
  readonly headers: IncomingHttpHeaders;
  readonly body: { readonly messages: readonly unknown[]; readonly tools: readonly Record<string, unknown>[] };
}

export interface Served {
  readonly status?: number;
  readonly headers?: Readonly<Record<string, string>>;
  /** Text is sent as it is. */
  readonly body: unknown;
}

/** An empty reply without tokens, as a chat completion and as a message of Anthropic. */
const UNCOUNTED: Served = {
  body: {
    choices: [{ message: {} }],
    content: [],
    stop_reason: "end_turn",
    usage: { prompt_tokens: 0, input_tokens: 0, output_tokens: 0 },
  },
};

/**
 * A provider on loopback, for the length of a test. It stays silent where `answer` returns undefined.
 * A script's counts of tokens are made up, and may look like those of a cut prompt. So unless `countsTokens` is set,
 * the client's check for that gets an answer that clears the doubt, and is not passed on.
 */
export async function modelServer(
  answer: (request: Received, index: number) => Served | undefined,
  { countsTokens = false } = {},
): Promise<{ url: string; received: Received[] }> {
  const received: Received[] = [];
  const server = createServer((request, response) => {
    const respond = (sent: unknown): void => {
      const one = { url: request.url, headers: request.headers, body: sent as Received["body"] };
      const isRecount = !countsTokens && (sent as { max_tokens?: number }).max_tokens === 1;
      const served = isRecount ? UNCOUNTED : answer(one, received.push(one) - 1);
      if (served === undefined) return;
      const { status = 200, headers, body } = served;
      response
        .writeHead(status, { "content-type": "application/json", ...headers })
        .end(typeof body === "string" ? body : JSON.stringify(body));
    };
    if (request.method === "GET") respond({});
    else json(request).then(respond, () => response.destroy());
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, received };
}

export function claudeMessage(stop_reason: string, ...content: readonly object[]): Served {
  const usage = {
    input_tokens: 1000,
    output_tokens: 100,
    cache_creation_input_tokens: null,
    cache_read_input_tokens: 2000,
  };
  return {
    body: { id: "msg_1", type: "message", role: "assistant", model: "claude-sonnet-5-6", content, stop_reason, usage },
  };
}

export function chatCompletion(finish_reason: string, message: object): Served {
  return {
    body: {
      choices: [{ index: 0, finish_reason, message: { role: "assistant", ...message } }],
      usage: { prompt_tokens: 1000, completion_tokens: 100 },
    },
  };
}

export function apiError(status: number, message = "no", headers = {}): Served {
  return { status, headers, body: { type: "error", error: { type: "api_error", message } } };
}

/** How Anthropic refuses every request of an account, until a person changes something. */
export const LASTING_REFUSALS = {
  wrongKey: apiError(401, "invalid x-api-key"),
  unknownModel: apiError(404, "model: claude-haiku-5-6"),
  usageLimit: apiError(
    400,
    "You have reached your specified API usage limits. You will regain access on 2027-02-01 at 00:00 UTC.",
  ),
} as const;
