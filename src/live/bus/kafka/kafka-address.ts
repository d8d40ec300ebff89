import { hash } from "node:crypto";
import { UserError } from "../../../core/errors.ts";
import { serverList } from "../../../store/server-list.ts";

const PORT_DEFAULT = 9092;
/** The first is the default. */
const MECHANISMS = ["SCRAM-SHA-512", "SCRAM-SHA-256", "PLAIN"] as const;
/** Kafka allows 249 characters, and a hash takes 17. */
const TOPIC_CHARS_MAX = 232;

export interface KafkaServer {
  readonly host: string;
  readonly port: number;
}

export interface KafkaLogin {
  readonly mechanism: (typeof MECHANISMS)[number];
  readonly username: string;
  readonly password: string;
}

export interface KafkaAddress {
  /** The URL without credentials. */
  readonly name: string;
  /** The brokers that are asked for the cluster's layout. */
  readonly servers: readonly KafkaServer[];
  readonly hasTls: boolean;
  readonly login: KafkaLogin | undefined;
}

/** @throws {UserError} that does not repeat the text, in which a password could be anywhere */
export function kafkaAddress(text: string): KafkaAddress {
  const urls = serverList(text);
  if (urls === undefined || !/^kafkas?:$/.test(urls[0].protocol)) throw malformed();
  if (urls.some((url) => url.hash !== "" || url.port === "0")) throw malformed();
  if (urls.some(({ pathname }) => pathname !== "" && pathname !== "/"))
    throw new UserError("--bus: expected no path after Kafka's address, since the topic is named after the scenario");
  return {
    name: `${urls[0].protocol}//${urls.map(({ host }) => host).join()}`,
    servers: urls.map(({ hostname, port }) => ({
      host: hostname.replaceAll(/[[\]]/g, ""),
      port: Number(port || PORT_DEFAULT),
    })),
    hasTls: urls[0].protocol === "kafkas:",
    login: loginOf(urls),
  };
}

/**
 * The topic of a channel, which has two dots. Kafka allows few characters, and does not tell `_` from `.` in all places.
 * So a name that has to be changed gets a hash as a fourth part, and no two channels share a topic.
 */
export function topicOf(channel: string): string {
  const allowed = channel.replaceAll(/(?:%[0-9A-F]{2}|[^A-Za-z0-9.-])+/g, "-").slice(0, TOPIC_CHARS_MAX);
  return allowed === channel ? channel : `${allowed}.${hash("sha256", channel).slice(0, 16)}`;
}

function loginOf(urls: readonly URL[]): KafkaLogin | undefined {
  const logins = new Set(urls.map(({ username, password }) => `${username}:${password}`));
  if (logins.difference(new Set([":", `${urls[0].username}:${urls[0].password}`])).size > 0)
    throw new UserError("--bus: expected one login for all of Kafka's brokers, before the first host");
  const mechanism = mechanismOf(urls);
  const [username, password] = [urls[0].username, urls[0].password].map(decoded);
  if (username === "" && password === "" && mechanism === undefined) return undefined;
  if (username === "" || password === "")
    throw new UserError("--bus: expected both a user and a password for Kafka, as in kafkas://user:password@host");
  return { mechanism: mechanism ?? MECHANISMS[0], username, password };
}

function mechanismOf(urls: readonly URL[]): KafkaLogin["mechanism"] | undefined {
  const queries = new Set(urls.map(({ search }) => search.toUpperCase()).filter((search) => search !== ""));
  if (queries.size === 0) return undefined;
  const mechanism = MECHANISMS.find((each) => queries.has(`?SASL=${each}`));
  if (mechanism !== undefined && queries.size === 1) return mechanism;
  throw new UserError("--bus: expected ?sasl=scram-sha-512, ?sasl=scram-sha-256 or ?sasl=plain after Kafka's address");
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    throw malformed();
  }
}

function malformed(): UserError {
  return new UserError(
    "--bus: expected kafka://[user:password@]host[:port][,host…], or kafkas://… for TLS, with the credentials percent-encoded",
  );
}
