import { createHmac, randomBytes, timingSafeEqual } from "node:crypto";
import { existsSync, lstatSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";

const SECRET_BYTES = 32;
const LOOPBACK_HOST = /^(?:localhost|127(?:\.\d+){3}|\[::1\])(?::\d+)?$/;

/** Decides who may read and who may send commands. */
export class Access {
  /** The address to open. Its query earns the cookie, and the page reads the token for commands from its fragment. */
  readonly url: string;
  /** Proves the token on requests that cannot carry a header. Cookies ignore ports, so its name has one. */
  readonly cookie: string;
  readonly #token: string;
  readonly #isLoopback: boolean;

  constructor({ address, family, port }: AddressInfo, secret: Buffer = randomBytes(SECRET_BYTES)) {
    const host = `${family === "IPv6" ? `[${address}]` : address}:${port}`;
    this.#isLoopback = LOOPBACK_HOST.test(host);
    const derive = (use: string): string =>
      createHmac("sha256", secret).update(`${use} ${host}`).digest("hex").slice(0, 32);
    this.#token = derive("token");
    this.cookie = `tradeswarm-${port}=${derive("cookie")}`;
    this.url = `http://${host}/?token=${this.#token}#token=${this.#token}`;
  }

  isToken(text: string | null): boolean {
    return isSame(text ?? "", this.#token);
  }

  /** @returns the reason, if the request is refused */
  refusal({ method, headers }: Pick<IncomingMessage, "method" | "headers">): string | undefined {
    const { host = "", origin, authorization = "", cookie = "" } = headers;
    // Another site can point its own name at the loopback address.
    if (this.#isLoopback && !LOOPBACK_HOST.test(host)) return `Host: expected a loopback address, found ${host}`;
    if (origin !== undefined && URL.parse(origin)?.host !== host) return `Origin: expected ${host}, found ${origin}`;
    const isForeign = headers["sec-fetch-site"]?.endsWith("-site") === true;
    if (isForeign && headers["sec-fetch-dest"] !== "document") return "other sites may only link to the dashboard";
    if (isSame(authorization, `Bearer ${this.#token}`)) return undefined;
    const mayRead = cookie.split("; ").some((each) => isSame(each, this.cookie));
    return method === "GET" && mayRead
      ? undefined
      : "the token is missing or wrong: open the address that was printed last";
  }
}

/** Reads or creates the folder's secret. @returns undefined if it cannot be kept there, or if others could know it */
export function secretIn(folder: string | undefined): Buffer | undefined {
  if (folder === undefined) return undefined;
  const path = join(folder, ".dashboard-secret");
  try {
    mkdirSync(folder, { recursive: true });
    if (!existsSync(path)) writeFileSync(path, randomBytes(SECRET_BYTES), { flag: "wx", mode: 0o600 });
    const { size, mode, uid } = lstatSync(path);
    return size === SECRET_BYTES && (mode & 0o077) === 0 && uid === process.getuid?.() ? readFileSync(path) : undefined;
  } catch {
    return undefined;
  }
}

function isSame(found: string, secret: string): boolean {
  return Buffer.byteLength(found) === secret.length && timingSafeEqual(Buffer.from(found), Buffer.from(secret));
}
