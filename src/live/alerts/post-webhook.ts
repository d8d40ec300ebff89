import { unescape } from "node:querystring";
import { readRetryAfterMs } from "../../store/retry-after.ts";

/** Messages that may wait for one channel. */
export const MESSAGES_WAITING_MAX = 1_000;
/** How long a server or a program has for one message. */
export const ATTEMPT_MS_MAX = 10_000;

export const ALERT_OUTCOMES = ["delivered", "failed", "dropped"] as const;
export type AlertOutcome = (typeof ALERT_OUTCOMES)[number];

/** Responses worth a retry: rate limits, timeouts and server errors. */
export const isPassing = (status: number): boolean => status === 408 || status === 429 || status >= 500;

/** Outcome of a delivery attempt. */
export type Delivery =
  | { readonly isDelivered: true }
  | { readonly isDelivered: false; readonly mayTryAgain: boolean; readonly retryAfterMs?: number | undefined };

/** Posts JSON to a URL. Redirects are not followed: an alert goes where the configuration says. */
export async function postWebhook(url: string, body: string, signal: AbortSignal): Promise<Delivery> {
  try {
    // `fetch` refuses a URL with a login.
    const { origin, pathname, search, username, password } = new URL(url);
    const login = Buffer.from(unescape(`${username}:${password}`)).toString("base64");
    const response = await fetch(origin + pathname + search, {
      method: "POST",
      headers: {
        "content-type": "application/json",
        ...(username + password !== "" && { authorization: `Basic ${login}` }),
      },
      body,
      redirect: "manual",
      signal,
    });
    await response.body?.cancel();
    if (response.ok) return { isDelivered: true };
    return {
      isDelivered: false,
      mayTryAgain: isPassing(response.status),
      retryAfterMs: readRetryAfterMs(response.headers),
    };
  } catch {
    return { isDelivered: false, mayTryAgain: true };
  }
}
