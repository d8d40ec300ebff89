import { expect, onTestFinished, test } from "vitest";
import { DeskFolder } from "../../src/live/desk/desk-folder.ts";
import { askPeer } from "../../src/live/standby/pair/ask-peer.ts";
import { LeaseKeeper } from "../../src/live/standby/pair/lease-keeper.ts";
import type { PairHostOptions } from "../../src/live/standby/pair/pair-host.ts";
import { PairHost } from "../../src/live/standby/pair/pair-host.ts";
import { PairLink } from "../../src/live/standby/pair/pair-link.ts";
import { eventually } from "../../src/testing/desk/connected-desk.ts";
import { freePort } from "../ops/running-prometheus.ts";
import { Workplace } from "../e2e/command-line.ts";
import { describeWithPrograms } from "../programs.ts";
import { REDIS } from "./servers.ts";
import { startRedis } from "./desk-pair.ts";

const place = new Workplace();

describeWithPrograms(REDIS, "the lease", () => {
  test("goes only to a host with the whole journal, and is not trusted after a restart", async () => {
    const redis = await startRedis();
    const keeper = await LeaseKeeper.open(redis.url, { desk: "alpha", leaseMs: 5_000 });
    onTestFinished(() => keeper.close());
    const claim = { host: "b", term: 4, entries: 9, leaseMs: 600_000, isAgreed: false };
    const ending = { host: "a", epoch: 5, serial: 2, standby: "b", entries: 9, leaseMs: -1, isValid: false };
    const answers = await Promise.all([
      keeper.claim(claim),
      keeper.claim({ ...claim, host: "a", isAgreed: true }),
      keeper.claim({ ...claim, isAgreed: true }),
      keeper.renew(ending),
      keeper.renew({ ...ending, serial: 1, standby: "c" }),
      keeper.claim({ ...claim, host: "c", isAgreed: true }),
      keeper.claim({ ...claim, entries: 8 }),
      keeper.claim(claim),
      keeper.renew({ ...ending, serial: 3, isValid: true }),
    ]);
    expect(answers.map(({ kind }) => kind).join(" ")).toBe(
      "unknown granted held granted replaced behind behind granted replaced",
    );

    const record = await redis.call("get tradeswarm:lease:alpha");
    await redis.kill();
    await redis.start();
    await redis.call(`set tradeswarm:lease:alpha ${record}`);
    await eventually(async () => expect((await keeper.claim(claim)).kind).toBe("unknown"));
    expect((await keeper.renew({ ...ending, host: "b", epoch: 6 })).kind).toBe("replaced");
    expect((await keeper.renew({ ...ending, host: "b", epoch: 6, isValid: true })).kind).toBe("granted");
    await redis.call('set tradeswarm:lease:alpha {"format":2}');
    expect(JSON.stringify(await keeper.claim(claim))).toContain("has format 2; this version reads format 1");
  });

  test("is not shared with a host of another secret, lease time or version", async () => {
    const { url: lease } = await startRedis();
    const [here, there] = (await Promise.all([freePort(), freePort()])).map((port) => ({ host: "127.0.0.1", port }));
    let logged = "";
    const options: PairHostOptions = {
      folder: new DeskFolder(place.file("a")),
      desk: "alpha",
      listen: here,
      peer: there,
      lease,
      secret: "one",
      leaseMs: 800,
      withoutStandby: "trade",
      yields: false,
      log: (text) => (logged += `${text}\n`),
    };
    const host = await PairHost.open(options);
    onTestFinished(() => host.close());
    const other = { ...options, folder: new DeskFolder(place.file("b")), listen: there, peer: here };
    const stranger = await PairHost.open({ ...other, secret: "two" });
    await eventually(() => expect(logged).toContain("another TRADESWARM_PAIR_SECRET"));
    expect([await askPeer(other.folder, { haltBy: "a stranger" }), host.folder.latch.read()]).toEqual([
      { problem: expect.any(String) as unknown },
      [],
    ]);
    stranger.close();
    const slower = await PairHost.open({ ...other, leaseMs: 900 });
    await eventually(() => expect(logged).toContain("its --lease-time is 900 ms, expected 800 ms"));
    slower.close();
    const newer = await PairLink.listen(there, { key: host.folder.pairing.key, silenceMs: 800 }, (link) =>
      link.send({ protocol: "2.3", host: "b", leaseMs: 800, leads: true, yields: false, term: 1, entries: 0 }),
    );
    await eventually(() => expect(logged).toContain("version 2.3 of the protocol, expected 1.3"));
    newer.close();
    await expect(PairHost.open(options)).rejects.toThrow("each host needs a folder of its own");
  });
});
