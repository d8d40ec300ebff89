import { expect, test } from "vitest";

import { ConnectedDesk } from "../../src/testing/desk/connected-desk.ts";
import { Workplace } from "../e2e/command-line.ts";
import { openPair, startRedis, whenLeading, whenLogged } from "./desk-pair.ts";
import { REDIS, startIn, until } from "./servers.ts";
import { describeWithPrograms } from "../programs.ts";

const place = new Workplace();

const AGENT = `export default ({ market, name }) => {
  let heard = 0;
  return {
    onStart(agent) {
      agent.subscribe(market, { depth: "levels" });
      agent.desk.follow();
      agent.setTimer(1);
    },
    onSignal: () => void heard++,
    onTimer(agent) {
      agent.setTimer(5e8);
      const { length } = agent.desk.signals();
      console.error(\`holds \${length}, heard \${heard}\`);
      if (length === 0 && name.startsWith("scout"))
        agent.desk.publish({ name: "regime", market, side: "buy", horizonNs: Infinity, confidence: 1 });
    },
  };
};`;

const DESKS = `agents:
  - { name: scout, file: agent.mjs, desk: alpha, timeout: 1m }
  - { name: listener, file: agent.mjs, desk: beta, timeout: 1m }
desks: [{ name: alpha, cash: { USDT: 100000 } }, { name: beta, cash: { USDT: 100000 } }]
`;

describeWithPrograms(REDIS, "desks that die", () => {
  test("a desk hears a dead sender's signal once over its own restarts", async () => {
    const rig = await ConnectedDesk.open({ exchange: "binance", product: "spot" });
    const redis = await startRedis();
    place.write("desks.yaml", rig.scenario.replace(/agents:.*/s, DESKS));
    place.write("agent.mjs", AGENT);
    const lastWords: (string | undefined)[] = [];
    for (const desk of ["alpha", "beta", "beta"]) {
      rig.useKeys(rig.exchange.account(desk));
      const started = startIn(
        place,
        `live desks.yaml --confirm=${desk} --bus ${redis.url} --no-dashboard --no-supervise`,
      );
      await started.finds(/the bus is up(?:.*?holds 1){4}/s);
      await until(() => redis.call("keys *:signals"));
      started.child.kill("SIGKILL");
      lastWords.push((await started.ended).stderr.match(/holds \d+, heard \d+/g)?.at(-1));
    }
    expect(lastWords).toEqual(["holds 1, heard 0", "holds 1, heard 1", "holds 1, heard 0"]);
  });

  test("a standby that cannot reach Redis is an alert on the leader", async () => {
    const { redis, a, b } = await openPair("--lease-time", "6s");
    a.start();
    await until(async () => (await redis.call("client list")).includes("cmd=eval"));
    // The leader keeps its connection.
    redis.line.isDown = true;
    b.start();
    await whenLeading(a, { keeper: /on the standby/ });
    await whenLogged(a, "no takeover is possible: on the standby");
    expect(a.process.output).toContain("redundancyLost");
    redis.line.isDown = false;
    await whenLeading(a);
  });
});
