import { UserError } from "../../core/errors.ts";

export const QUEUE_PACKAGES = ["bullmq", "ioredis"];

export interface QueueAddress {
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
export function queueAddress(text: string): QueueAddress {
  const malformed = new UserError(
    "--queue: expected redis://[user:password@]host[:port][/database] or rediss://…, with the password percent-encoded",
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
      password: decodeURIComponent(url.password) || (process.env["TRADESWARM_QUEUE_PASSWORD"] ?? ""),
      hasTls: url.protocol === "rediss:",
    };
  } catch {
    throw malformed;
  }
}
