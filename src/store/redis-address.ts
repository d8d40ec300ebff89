import { isIP } from "node:net";
import { UserError } from "../core/errors.ts";

export interface RedisAddress {
  /** The URL without credentials, for messages. */
  readonly name: string;
  readonly host: string;
  readonly port: number;
  readonly db: number;
  readonly username: string;
  readonly password: string;
  readonly hasTls: boolean;
}

/** @throws {UserError} that does not repeat the text, in which a password could be anywhere */
export function redisAddress(text: string, option: `--${string}`): RedisAddress {
  const malformed = new UserError(
    `${option}: expected redis://[user:password@]host[:port][/database] or rediss://…, with the password percent-encoded`,
  );
  const url = URL.parse(text);
  if (url === null || !/^rediss?:$/.test(url.protocol) || url.hostname === "") throw malformed;
  if (!/^(?:\/\d{0,5})?$/.test(url.pathname + url.search + url.hash)) throw malformed;
  try {
    return {
      name: `${url.protocol}//${url.host}${url.pathname}`,
      host: url.hostname.replaceAll(/[[\]]/g, ""),
      port: Number(url.port || 6379),
      db: Number(url.pathname.slice(1)),
      username: decodeURIComponent(url.username),
      password: decodeURIComponent(url.password),
      hasTls: url.protocol === "rediss:",
    };
  } catch {
    throw malformed;
  }
}

type ClientOptions = Omit<RedisAddress, "name" | "hasTls"> &
  Readonly<Record<"connectTimeout" | "socketTimeout" | "disconnectTimeout", number>> & {
    readonly tls?: { readonly servername?: string };
    readonly enableOfflineQueue: boolean;
  };

/** Options of an ioredis client whose calls fail at once while the server is away. */
export function clientOptions(
  { host, port, db, username, password, hasTls }: RedisAddress,
  silenceMs: number,
): ClientOptions {
  return {
    host,
    port,
    db,
    username,
    password,
    // Hosted servers share addresses, and choose their certificate by name.
    ...(hasTls && { tls: isIP(host) === 0 ? { servername: host } : {} }),
    enableOfflineQueue: false,
    connectTimeout: silenceMs,
    socketTimeout: silenceMs,
    disconnectTimeout: 0,
  };
}
