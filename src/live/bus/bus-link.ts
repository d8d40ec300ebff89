import { UserError } from "../../core/errors.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { serverList } from "../../store/server-list.ts";

/** The brokers' clients would buffer without a limit. */
export const UNCONFIRMED_BYTES_MAX = 4 * 2 ** 20;

/** The most signals that a desk takes from a broker when it connects. */
export const SIGNALS_KEPT_MAX = 65_536;

/** The problem of a link until its first attempt to connect has ended. */
export const CONNECTING = "not connected yet";

/** A desk's connection to a broker. It reconnects by itself. */
export interface BusLink {
  /** Why it carries nothing at the moment; null if it works. */
  readonly problem: string | null;
  /** Why the broker keeps no signals for desks that are away. */
  readonly notKept?: string | undefined;
  /**
   * Never blocks or throws.
   * @param key has the broker keep the message, in place of the last one with this key
   * @returns false if the message is lost
   */
  publish(bytes: Uint8Array, key?: string): boolean;
  close(): void;
}

export interface BusLinkOptions {
  /** The desk writes to `<channel>.<sender>`, and reads all senders of the channel. */
  readonly channel: string;
  readonly sender: string;
  readonly onMessage: (sender: string, bytes: Uint8Array) => void;
  /** Called after each connection with what the broker has kept. Its sender may be long gone. */
  readonly onKept: (sender: string, bytes: Uint8Array) => void;
  /** Called for what no desk can have written, such as a record without a sender. */
  readonly onUnreadable: (detail: string) => void;
  /** Called each time that it begins to work, and never from within a call to the link. */
  readonly onUp: () => void;
}

export type OpenBusLink = (options: BusLinkOptions) => BusLink;

export interface BusAddress {
  /** The URL without credentials. */
  readonly name: string;
  readonly servers: readonly { readonly host: string; readonly port: number }[];
  readonly credentialsFile: string | undefined;
  readonly hasTls: boolean;
  readonly credentials: { readonly user?: string; readonly pass?: string; readonly token?: string };
}

/** @throws {UserError} that does not repeat the text, in which a password could be anywhere */
export function busAddress(text: string, credentialsFile?: string): BusAddress {
  const malformed = new UserError(
    "--bus: expected nats://[user:password@ or token@]host[:port][,host…], tls://…, redis://… or kafka://…, with the credentials percent-encoded",
  );
  const urls = serverList(text);
  if (urls === undefined || !/^(?:nats|tls):$/.test(urls[0].protocol)) throw malformed;
  if (urls.some(({ pathname, search, hash }) => !/^\/?$/.test(pathname + search + hash))) throw malformed;
  if (credentialsFile !== undefined) readCredentials(credentialsFile);
  const [url] = urls;
  try {
    const [user, pass] = [url.username, url.password].map(decodeURIComponent);
    return {
      name: `${url.protocol}//${urls.map(({ host }) => host).join()}`,
      servers: urls.map(({ hostname, port }) => ({ host: hostname, port: Number(port || 4222) })),
      credentialsFile,
      hasTls: url.protocol === "tls:",
      credentials: user !== "" && pass !== "" ? { user, pass } : { token: user + pass },
    };
  } catch {
    throw malformed;
  }
}

/** @throws {UserError} that does not repeat the path, which may be the credentials themselves */
export function readCredentials(path: string): Uint8Array {
  const expected = "TRADESWARM_BUS_CREDENTIALS: expected the path of a NATS .creds file";
  let text: string;
  try {
    text = boundedFile(path, BytesMax.text).toString();
  } catch {
    throw new UserError(`${expected}, found no file that can be read`);
  }
  const missing = ["NATS USER JWT", "USER NKEY SEED"].find((part) => !text.includes(`BEGIN ${part}`));
  if (missing !== undefined) throw new UserError(`${expected}, found a file without a ${missing}`);
  // The client needs a last line break.
  return Buffer.from(`${text}\n`);
}
