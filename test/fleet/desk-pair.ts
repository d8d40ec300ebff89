import { onTestFinished, vi } from "vitest";
import { DeskHost } from "../../src/testing/desk/desk-host.ts";
import { askDesk, ObservedMarket, until } from "../../src/testing/desk/observed-market.ts";
import { freePort } from "../ops/running-prometheus.ts";
import { RealRedis } from "./servers.ts";

export interface DeskPair {
  readonly market: ObservedMarket;
  readonly redis: RealRedis;
  /** `a` leads at the first start. Neither has been started. */
  readonly a: DeskHost;
  readonly b: DeskHost;
}

export async function startRedis(): Promise<RealRedis> {
  const redis = await new RealRedis().start();
  onTestFinished(() => redis.close());
  return redis;
}

/** The flags of two hosts on loopback. Their secret is in the environment for the length of a test. */
export async function pairFlags({ url }: RealRedis): Promise<readonly string[][]> {
  vi.stubEnv("TRADESWARM_PAIR_SECRET", "a secret of more than 32 characters");
  const [a, b] = await Promise.all([freePort(), freePort()]);
  return [`--listen ${a} --peer localhost:${b}`, `--listen ${b} --peer localhost:${a} --standby`].map((flags) =>
    `${flags} --lease ${url} --no-dashboard`.split(" "),
  );
}

/** A market, Redis and two hosts, for the length of a test. */
export async function openPair(...more: readonly string[]): Promise<DeskPair> {
  const market = await ObservedMarket.open();
  const redis = await startRedis();
  const [a, b] = (await pairFlags(redis)).map((flags) => new DeskHost(market, { flags: [...flags, ...more] }));
  onTestFinished(async ({ task }) => {
    await Promise.all([a.close(), b.close(), market.close()]);
    if (task.result?.state === "fail") for (const host of [a, b]) process.stderr.write(`--\n${host.process.output}`);
  });
  return { market, redis, a, b };
}

/** Waits until a host leads, and its status shows these problems and no others. */
export function whenLeading(host: DeskHost, { standby = /^null$/, keeper = /^null$/ } = {}): Promise<void> {
  return until(async () => {
    const found = (await askDesk(host.folder).catch(() => undefined))?.pairProblems;
    return found !== undefined && standby.test(String(found.standby)) && keeper.test(String(found.keeper));
  }, 50);
}

export function whenLogged(host: DeskHost, text: string): Promise<void> {
  return until(() => host.process.hasPrinted(text), 20);
}
