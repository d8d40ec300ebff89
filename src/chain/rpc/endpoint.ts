import { isIP } from "node:net";
import { unescape } from "node:querystring";
import { BaseError, createPublicClient, http, HttpRequestError, type PublicClient, TimeoutError } from "viem";

import { printable } from "../../core/printable.ts";
import { withoutSecrets } from "../../store/keys/secrets.ts";

const TIMEOUT_MS = 5_000;
const MESSAGE_CHARS_MAX = 300;
/** Shorter parts of a URL, such as `v2`, are not keys. */
const KEY_CHARS_MIN = 6;

/** One JSON-RPC server. Any part of its URL except the domain may be an API key. */
export class Endpoint {
  readonly name: string;
  readonly client: PublicClient;
  readonly #secrets: readonly string[];

  constructor(url: string, number: number) {
    const { host, hostname, username, password, pathname, search } = new URL(url);
    const domain = isIP(hostname) === 0 ? host.split(".").slice(-2).join(".") : host;
    const parts = [host.slice(0, -domain.length), username, password, pathname, search].join("/").split(/[/?&=.]/);
    this.name = `endpoint ${number} (${domain})`;
    this.#secrets = [url, btoa(`${username}:${password}`), ...parts, ...parts.map((part) => unescape(part))].filter(
      (part) => part.length >= KEY_CHARS_MIN,
    );
    // Neither a redirect nor a contract (by CCIP read) may send us to another server.
    const transport = http(url, { retryCount: 0, timeout: TIMEOUT_MS, fetchOptions: { redirect: "error" } });
    this.client = createPublicClient({ transport, cacheTime: 0, ccipRead: false });
  }

  /** An error of `client` without the key, which viem's full message contains and a server may echo. */
  explain(error: unknown): string {
    const text = error instanceof BaseError ? error.details || error.shortMessage : (error as Error).message;
    return printable(withoutSecrets(text, this.#secrets)).slice(0, MESSAGE_CHARS_MAX);
  }
}

/** Whether a request failed in transit, and not by the node's answer. */
export function isUnreachable(error: unknown): boolean {
  return (
    error instanceof BaseError &&
    error.walk((cause) => cause instanceof HttpRequestError || cause instanceof TimeoutError) !== null
  );
}
