import { UserError } from "../../core/errors.ts";

/** The problem of a link until its first attempt to connect has ended. */
export const CONNECTING = "not connected yet";

/** A desk's connection to a broker. It reconnects by itself. */
export interface BusLink {
  /** Why it carries nothing at the moment; null if it works. */
  readonly problem: string | null;
  /** Never blocks or throws. @returns false if the message is lost */
  publish(bytes: Uint8Array): boolean;
  close(): void;
}

export interface BusLinkOptions {
  /** The desk writes to `<channel>.<sender>`, and reads all senders of the channel. */
  readonly channel: string;
  readonly sender: string;
  readonly onMessage: (sender: string, bytes: Uint8Array) => void;
  /** Called each time that it begins to work, and never from within a call to the link. */
  readonly onUp: () => void;
}

export type OpenBusLink = (options: BusLinkOptions) => BusLink;

export interface BusAddress {
  /** The URL without credentials. */
  readonly name: string;
  readonly host: string;
  readonly port: number;
  readonly hasTls: boolean;
  readonly credentials: { readonly user?: string; readonly pass?: string; readonly token?: string };
}

/** @throws {UserError} that does not repeat the text, in which a password could be anywhere */
export function busAddress(text: string): BusAddress {
  const malformed = new UserError(
    "--bus: expected nats://[user:password@ or token@]host[:port] or tls://…, with the credentials percent-encoded",
  );
  const url = URL.parse(text);
  if (url === null || !/^(?:nats|tls):$/.test(url.protocol) || !/^[\w.:[\]-]+$/.test(url.hostname)) throw malformed;
  if (!/^\/?$/.test(url.pathname + url.search + url.hash)) throw malformed;
  try {
    const [user, pass] = [url.username, url.password].map(decodeURIComponent);
    return {
      name: `${url.protocol}//${url.host}`,
      host: url.hostname,
      port: Number(url.port || 4222),
      hasTls: url.protocol === "tls:",
      credentials: user !== "" && pass !== "" ? { user, pass } : { token: user + pass },
    };
  } catch {
    throw malformed;
  }
}
