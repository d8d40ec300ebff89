/** Responses worth a retry: rate limits, timeouts and server errors. */
const isPassing = (status: number): boolean => status === 408 || status === 429 || status >= 500;

/** Outcome of a delivery attempt. */
export type Delivery = { readonly isDelivered: true } | { readonly isDelivered: false; readonly mayTryAgain: boolean };

/** Posts JSON to a URL. Redirects are not followed: an alert goes where the configuration says. */
export async function postWebhook(url: string, body: string, signal: AbortSignal): Promise<Delivery> {
  try {
    const response = await fetch(url, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body,
      redirect: "manual",
      signal,
    });
    await response.body?.cancel();
    return response.ok ? { isDelivered: true } : { isDelivered: false, mayTryAgain: isPassing(response.status) };
  } catch {
    return { isDelivered: false, mayTryAgain: true };
  }
}
