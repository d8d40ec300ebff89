import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

import { eventually } from "../../src/testing/desk/connected-desk.ts";
import { Workplace } from "../e2e/command-line.ts";
import { NATS, REDIS } from "../fleet/servers.ts";
import { describeWithPrograms } from "../programs.ts";
import { ComposeProcesses } from "./compose-processes.ts";
import { buildImageFolder } from "./image-folder.ts";

const place = new Workplace();
const PROGRAMS = {
  ...NATS,
  ...REDIS,
  prometheus: "apt-get install prometheus",
  "docker-compose": "micromamba install docker-compose",
};

describeWithPrograms(PROGRAMS, "the image and the compose file, without a container engine", () => {
  test("the desk trades, its standby takes over, and all come up again", { timeout: 1_200_000 }, async () => {
    const image = buildImageFolder(place.path);
    const has = (name: string): boolean => existsSync(join(image.root, "app/node_modules", name));
    expect(["ccxt", "@opentelemetry/resources", "vitest", "solc"].map(has)).toEqual([true, true, false, false]);
    const compose = new ComposeProcesses(image, place.path);
    await compose.findPorts();
    const get = (address: string): Promise<Response> => fetch(compose.onLoopback("", `http://${address}`));
    const untilFound = (query: string): Promise<unknown> =>
      eventually(async () => {
        const answer = await get(`prometheus:9090/api/v1/query?query=${encodeURIComponent(query)}`);
        expect(await answer.json(), query).toHaveProperty("data.result.0");
      });
    const untilTrading = (name: string): Promise<unknown> =>
      untilFound(compose.onLoopback("", `tradeswarm_fills_total{instance="${name}:9464"} > 0`));
    const healthOf = (name: string): Promise<unknown> =>
      compose.exec(name, compose.services[name].healthcheck?.test.slice(1) ?? []).ended;

    const example = compose.exec("market", ["tradeswarm", "run", "/app/examples/three-agents.yaml"]);
    expect(await example.ended).toEqual([0, null]);
    const first = Object.keys(compose.services).filter((name) => name !== "grafana" && name !== "standby");
    const { market, desk, lease } = Object.fromEntries(first.map((name) => [name, compose.start(name)]));
    await eventually(async () => expect((await get("desk:9464/healthz")).status).toBe(200));
    expect(await healthOf("desk")).toEqual([1, null]);
    const standby = compose.start("standby");
    await untilTrading("desk");
    await untilFound("sum(up) == 2 and sum(tradeswarm_pair_up) == 2");
    await eventually(async () => expect(await healthOf("standby")).toEqual([0, null]));

    desk.child.kill("SIGKILL");
    await untilTrading("standby");
    const restarted = compose.start("desk");
    await eventually(async () => {
      const status = compose.exec("standby", ["tradeswarm", "status", "--json"]);
      await status.ended;
      expect(JSON.parse(status.stdout)).toMatchObject({
        bus: { broker: null },
        pairProblems: { standby: null },
        kills: [],
      });
    });

    for (const { child, ended } of [standby, restarted, market, lease]) {
      child.kill("SIGTERM");
      await ended;
    }
    expect(await standby.ended).toEqual([130, null]);
    const log = market.stderr + desk.stderr + standby.stderr;
    for (const line of log.trimEnd().split("\n")) expect(JSON.parse(line)).toHaveProperty("level");
    expect(log).not.toMatch(/demo|TRADESWARM_KEY/);

    await untilFound("absent(tradeswarm_fills_total)");
    for (const name of ["market", "lease", "desk", "standby"]) compose.start(name);
    await untilFound("sum(tradeswarm_fills_total) > 0 and sum(tradeswarm_pair_up) == 2");
  });
});
