import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";

import { SIGNAL } from "../../src/desk/signal/pool/signal-pool.contract.ts";
import { TestMember } from "../../src/live/bus/bus.contract.ts";
import { RedisLink } from "../../src/live/bus/redis-link.ts";
import { LeaseKeeper } from "../../src/live/standby/pair/lease-keeper.ts";
import { redisAddress } from "../../src/store/redis-address.ts";
import { ROOT, Workplace } from "../e2e/command-line.ts";
import { freePort } from "../ops/running-prometheus.ts";
import { describeWithPrograms } from "../programs.ts";
import { PASSWORD, RealRedis, REDIS, startIn, until } from "./servers.ts";

const place = new Workplace();

interface Setup {
  readonly url: string;
  /** For a command that starts after the failover. */
  readonly queue?: string;
  readonly failOver: () => Promise<unknown>;
}

class RealSentinel extends RealRedis {
  protected override async command(): Promise<string[]> {
    writeFileSync(join(this.folder, "sentinel.conf"), "");
    return (await super.command()).toSpliced(1, 0, "sentinel.conf", "--sentinel");
  }
}

function start(flags = "", server = new RealRedis()): Promise<RealRedis> {
  onTestFinished(() => server.close());
  return server.start(...`--masterauth ${PASSWORD} --repl-diskless-sync-delay 0 ${flags}`.trim().split(" "));
}

function says(server: RealRedis, command: string, text: string): Promise<unknown> {
  return until(async () => (await server.call(command)).includes(text));
}

/** The old primary keeps its connections. */
async function demoted(): Promise<Setup> {
  const [old, next] = [await start(), await start()];
  return { url: `${old.url},127.0.0.1:${next.port}`, failOver: () => old.call(`replicaof 127.0.0.1 ${next.port}`) };
}

/** The address names only a node that has none of the keys, and that dies together with their primary. */
async function cluster(): Promise<Setup> {
  const ports = [await freePort(), await freePort(), await freePort()];
  const nodes = await Promise.all(
    ports.map((port) => start(`--cluster-enabled yes --cluster-port ${port} --cluster-node-timeout 600000`)),
  );
  const [named, old, next] = nodes;
  await named.call("cluster addslots 0");
  await old.call("cluster addslotsrange 1 16383");
  for (const [index, node] of nodes.entries()) await node.call(`cluster set-config-epoch ${index + 1}`);
  for (const [index, node] of nodes.entries())
    await nodes[(index + 1) % 3].call(`cluster meet 127.0.0.1 ${node.port} ${ports[index]}`);
  await says(next, `cluster replicate ${await old.call("cluster myid")}`, "OK");
  for (const node of nodes) await says(node, "cluster info", "cluster_state:ok");
  // A replica is listed once it has copied something.
  await until(
    async () => (await old.call("incr written")) && (await old.call("cluster slots")).includes(`\n${next.port}\n`),
  );
  const failOver = (): Promise<unknown> =>
    Promise.all([named.kill(), old.kill()]).then(() => next.call("cluster failover takeover"));
  return { url: named.url, queue: next.url, failOver };
}

async function sentinel(): Promise<Setup> {
  const [old, next, watcher] = [await start(), await start(), await start("", new RealSentinel())];
  const monitor = (server: RealRedis): Promise<unknown> =>
    watcher.call(`sentinel monitor main 127.0.0.1 ${server.port} 1`);
  await monitor(old);
  const failOver = async (): Promise<void> => {
    await old.kill();
    await watcher.call("sentinel remove main");
    await monitor(next);
  };
  return { url: `${watcher.url}?sentinel=main`, failOver };
}

describeWithPrograms(REDIS, "a Redis that fails over", () => {
  test.each(Object.entries({ demoted, cluster, sentinel }))(
    "%s: queue, lease and bus find the new primary",
    async (_, open) => {
      const { url, queue = url, failOver } = await open();
      const worker = startIn(place, `worker --queue ${url} --workers 1`);
      const [leader, standby] = await Promise.all(
        [0, 1].map(() => LeaseKeeper.open(url, { desk: "alpha", leaseMs: 1_000 })),
      );
      for (const keeper of [leader, standby]) onTestFinished(() => keeper.close());
      const [alpha, beta] = ["alpha", "beta"].map(
        (desk) => new TestMember((options) => new RedisLink(redisAddress(url, "--bus"), options), desk),
      );
      let serial = 0;
      const renewal = { host: "a", epoch: 1, standby: "b", entries: 0, leaseMs: -1, isValid: true };
      const renews = async (): Promise<boolean> =>
        (await leader.renew({ ...renewal, serial: ++serial })).kind === "granted";
      const claim = async (host: string): Promise<string> =>
        (await standby.claim({ host, term: 1, entries: 0, leaseMs: -1, isAgreed: false })).kind;
      await Promise.all([worker.waitForLog("takes jobs"), alpha.until(), beta.until(), until(renews)]);
      await until(async () => (await claim("a stranger")) === "behind");

      await failOver();
      alpha.pool.publish(SIGNAL);
      await until(renews);
      await until(async () => (await claim("b")) === "granted");
      await until(() => {
        for (const { member } of [alpha, beta]) member.beat();
        return beta.inputs.length;
      });
      expect(beta.pool.active({})).toEqual([SIGNAL]);
      const [agent, data] = ["ema-cross.ts", "synthetic-1d.csv"].map((name) => join(ROOT, "examples", name));
      const { code, stderr } = await place.run("backtest", agent, "--data", data, "--queue", queue);
      expect([code, stderr]).toEqual([0, expect.stringContaining("1 job run")]);
    },
  );
});
