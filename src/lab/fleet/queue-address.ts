import { type RedisAddress, redisAddress } from "../../store/redis-address.ts";

export const QUEUE_PACKAGES = ["bullmq", "ioredis"];

/** @throws {UserError} */
export function queueAddress(text: string): RedisAddress {
  const address = redisAddress(text, "--queue");
  return { ...address, password: address.password || (process.env["TRADESWARM_QUEUE_PASSWORD"] ?? "") };
}
