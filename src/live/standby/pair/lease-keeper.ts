import { once } from "node:events";
import type { Redis } from "ioredis";
import { errorText } from "../../../core/errors.ts";
import { withOptionalPackages } from "../../../store/optional-package.ts";
import { redisAddress } from "../../../store/redis-address.ts";

/** A record counts only on the run of the server that wrote it: after a restart or failover it may be an old one. */
const PRELUDE = `
  if string.find(redis.call('INFO', 'replication'), 'role:slave') then
    return redis.error_reply('READONLY it is a replica, and the address must lead to the primary')
  end
  local ask = cjson.decode(ARGV[1])
  local text = redis.call('GET', KEYS[1])
  local lease = text and cjson.decode(text) or { format = 1, epoch = 0 }
  if lease.format ~= 1 then
    return redis.error_reply('the lease has format ' .. tostring(lease.format) .. '; this version reads format 1')
  end
  local server = string.match(redis.call('INFO', 'server'), 'run_id:(%x+)')
    .. string.match(redis.call('INFO', 'replication'), 'master_replid:(%x+)')
  local time = redis.call('TIME')
  local nowMs = time[1] * 1000 + math.floor(time[2] / 1000)
  local function grant(epoch, serial)
    redis.call('SET', KEYS[1], cjson.encode({
      format = 1, server = server, epoch = epoch, serial = serial, leader = ask.host, standby = ask.standby,
      entries = ask.entries, untilMs = nowMs + ask.leaseMs }))
    return { 'granted', epoch }
  end`;

const CLAIM = `${PRELUDE}
  if lease.server ~= server then
    if not ask.isAgreed then return { 'unknown', 0 } end
  elseif nowMs <= lease.untilMs then return { 'held', lease.untilMs - nowMs + 1 }
  elseif (ask.host ~= lease.leader and ask.host ~= lease.standby) or ask.entries < lease.entries then
    return { 'behind', 0 }
  end
  return grant(math.max(lease.epoch, ask.term) + 1, 0)`;

const RENEW = `${PRELUDE}
  if lease.epoch > ask.epoch then return { 'replaced', 0 } end
  if lease.server ~= server then
    if not ask.isValid then return { 'replaced', 0 } end
  elseif lease.epoch ~= ask.epoch or lease.leader ~= ask.host or lease.serial >= ask.serial then
    return { 'replaced', 0 }
  end
  return grant(ask.epoch, ask.serial)`;

const PROBE = `${PRELUDE}
  return { 'held', 0 }`;

interface LeaseRequest {
  readonly host: string;
  readonly leaseMs: number;
  /** A successor's journal must be at least this long. */
  readonly entries: number;
}

export interface Claim extends LeaseRequest {
  /** The last epoch in the claimant's journal. */
  readonly term: number;
  /** The hosts have compared their journals and this one's is the later, which decides if there is no record. */
  readonly isAgreed: boolean;
}

export interface Renewal extends LeaseRequest {
  readonly epoch: number;
  /** Increases, so that a delayed request cannot undo a later one. */
  readonly serial: number;
  /** The host that may succeed the leader. */
  readonly standby: string | undefined;
  /** The leader's lease is still running, so it may restore a lost record. */
  readonly isValid: boolean;
}

type Verdict = "granted" | "held" | "behind" | "unknown" | "replaced";

export type LeaseAnswer =
  /** The value is the epoch if `granted`, and the milliseconds left if `held`. */
  | { readonly kind: Verdict; readonly value: number }
  /** The request may or may not have taken effect. */
  | { readonly kind: "failed"; readonly problem: string };

/** A desk's lease in Redis: who leads, in which epoch, and who may succeed. */
export class LeaseKeeper {
  readonly #redis: Redis;
  readonly #key: string;
  #lastError = "not connected";

  private constructor(redis: Redis, key: string) {
    this.#redis = redis;
    this.#key = key;
    redis.on("error", (error: NodeJS.ErrnoException) => (this.#lastError = error.message || String(error.code)));
    redis.on("ready", () => (this.#lastError = "the connection was closed"));
  }

  /** Keeps reconnecting for as long as it is open. @throws {UserError} if the URL is not of a Redis server */
  static async open(url: string, { desk, leaseMs }: { desk: string; leaseMs: number }): Promise<LeaseKeeper> {
    const address = redisAddress(url, "--lease");
    const { RedisClient } = await withOptionalPackages(
      "a desk on two hosts",
      ["ioredis"],
      () => import("../../../store/redis-client.ts"),
    );
    const key = `tradeswarm:lease:${desk}`;
    const redis = new RedisClient(address, {
      key,
      silenceMs: leaseMs,
      // A request states what was true when it was made, so it is never queued or repeated.
      autoResendUnfulfilledCommands: false,
      maxRetriesPerRequest: 0,
      commandTimeout: leaseMs,
      retryStrategy: () => leaseMs / 8,
    });
    const keeper = new LeaseKeeper(redis, key);
    await once(redis, "ready", { signal: AbortSignal.timeout(Math.ceil(leaseMs)) }).catch(() => undefined);
    return keeper;
  }

  claim(claim: Claim): Promise<LeaseAnswer> {
    return this.#run(CLAIM, claim);
  }

  renew(renewal: Renewal): Promise<LeaseAnswer> {
    return this.#run(RENEW, renewal);
  }

  /** @returns why a claim would not reach the primary */
  async probe(): Promise<string | undefined> {
    const answer = await this.#run(PROBE, {});
    return answer.kind === "failed" ? answer.problem : undefined;
  }

  close(): void {
    this.#redis.disconnect();
  }

  async #run(script: string, request: Partial<LeaseRequest>): Promise<LeaseAnswer> {
    const { host, port } = this.#redis.options;
    try {
      const [kind, value] = (await this.#redis.eval(script, 1, this.#key, JSON.stringify(request))) as [
        Verdict,
        number,
      ];
      return { kind, value };
    } catch (error) {
      const why = this.#redis.status === "ready" ? errorText(error).replace(/\.? script: .*/, "") : this.#lastError;
      return { kind: "failed", problem: `Redis at ${host}:${port}: ${why}` };
    }
  }
}
