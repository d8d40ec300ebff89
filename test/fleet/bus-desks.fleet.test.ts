import { spawnSync } from "node:child_process";
import { expect, onTestFinished, test, vi } from "vitest";

import { ConnectedDesk, eventually } from "../../src/testing/desk/connected-desk.ts";
import type { Started } from "../e2e/command-line.ts";
import { Workplace } from "../e2e/command-line.ts";
import { describeWithPrograms } from "../programs.ts";
import type { OtlpSpan } from "./collector.ts";
import { openCollector } from "./collector.ts";
import { NATS, PASSWORD, RealNats, startIn, until } from "./servers.ts";

const place = new Workplace();

const SCOUT = `export default ({ market }) => ({
  onStart(agent) {
    agent.subscribe(market, { depth: "levels" });
    agent.setTimer(1);
  },
  onTimer(agent) {
    agent.setTimer(5e8);
    agent.publish(7, { lots: 20n });
    agent.send("trader", { type: "limit", content: 301000 });
    agent.desk.publish({ name: "tip", market, side: "buy", horizonNs: 2e10, confidence: 1 });
  },
});`;

/** Each order takes its size from a note, its price from a peer message, and its side from a signal. */
const TRADER = `export default ({ market }) => {
  let qtyLots, priceTicks;
  return {
    onStart(agent) {
      agent.subscribe(market, { depth: "levels" });
      agent.listen(7);
      agent.desk.follow();
    },
    onNote: (_, { content }) => void (qtyLots = Number(content.lots)),
    onPeerMessage: (_, { content }) => void (priceTicks = content),
    onSignal(agent, signal) {
      if (qtyLots && priceTicks) agent.submit(market, { side: signal.side, qtyLots, priceTicks, signal });
    },
  };
};`;

const DESKS = `agents:
  - { name: scout, file: scout.mjs, desk: alpha, timeout: 1m }
  - { name: trader, file: trader.mjs, desk: beta, timeout: 1m }
desks:
  - { name: alpha, cash: { USDT: 100000 }, bus: { outageMax: 1s } }
  - { name: beta, cash: { USDT: 100000 }, bus: { needs: [alpha], otherwise: halt } }
`;

describeWithPrograms(NATS, "two desks at an exchange, with bus, traces and structured logs", () => {
  test("one trades on what the other sends, each follows its limits in an outage, and replay needs no broker", async () => {
    const rig = await ConnectedDesk.open({ exchange: "binance", product: "spot" });
    const nats = await new RealNats().start();
    onTestFinished(() => nats.close());
    const collector = await openCollector();
    place.write("desks.yaml", rig.scenario.replace(/agents:.*/s, DESKS));
    place.write("scout.mjs", SCOUT);
    place.write("trader.mjs", TRADER);
    expect((await place.run("live", "desks.yaml", "--confirm=beta")).stderr).toContain("limits of beta need a bus");
    expect((await place.run("live", "desks.yaml", `--buss=${nats.url.replace("desk:", "")}`)).stderr).toContain(
      "//[secret]@",
    );

    const start = async (desk: string): Promise<Started> => {
      rig.useKeys(rig.exchange.account(desk));
      vi.stubEnv("TRADESWARM_LOG", "json").stubEnv("OTEL_BSP_SCHEDULE_DELAY", "100");
      const flags = `--bus ${nats.url} --traces ${collector.url} --results ${desk}-results --no-dashboard`;
      const started = startIn(place, `live desks.yaml --confirm=${desk} ${flags}`);
      vi.unstubAllEnvs();
      await started.waitForLog("the bus is up");
      return started;
    };
    const nextOrder = async (status: string): Promise<OtlpSpan> => {
      const from = collector.spans.length;
      const isWanted = ({ attributes }: OtlpSpan): boolean =>
        attributes.some(({ value }) => value.stringValue === status);
      return (await until(() => collector.spans.slice(from).find(isWanted))) as OtlpSpan;
    };
    const statusOf = (desk: string): Promise<unknown> => place.json("status", "--desk", desk);
    const [alpha, beta] = [await start("alpha"), await start("beta")];
    expectLife(await nextOrder("filled"), collector.spans);

    await nats.kill();
    await alpha.finds(/busDown.*the desk trades on/);
    await beta.finds(/busDown.*the desk halts after 5 ?s/);
    expect(await statusOf("alpha")).toMatchObject({ kills: [] });
    await eventually(async () =>
      expect(await statusOf("beta")).toMatchObject({ kills: [{ grade: "halt", by: "bus" }] }),
    );
    expect((await place.run("status", "--desk", "beta")).stdout).toMatch(/bus +DOWN: nats:\/\/127.*the desk halts/);

    await nats.start();
    await nextOrder("denied");
    collector.status = 400;
    await beta.waitForLog("traces do not reach");
    await place.run("resume", "--desk", "beta");
    await nextOrder("filled");

    alpha.child.kill("SIGTERM");
    await eventually(async () =>
      expect(await statusOf("beta")).toMatchObject({
        kills: [{ by: "bus" }],
        bus: { desks: { alpha: "no heartbeat" } },
      }),
    );
    await nats.kill();
    beta.child.kill("SIGTERM");
    const { code, stdout, stderr } = await beta.ended;
    expect(code).toBe(130);
    expect(stdout + stderr).not.toContain(PASSWORD);
    expect(spawnSync("grep", ["-r", PASSWORD, place.path]).status).toBe(1);
    const records = stderr
      .trimEnd()
      .split("\n")
      .map((line): unknown => JSON.parse(line));
    expect(records).toContainEqual(expect.objectContaining({ level: "warn", desk: "beta", alert: "busDown" }));
    const parity = await place.run("parity", "beta-results", "--json");
    expect(parity.stdout).toMatch(/"decisions": ([1-9]\d*),\s+"equal": \1,\s+"hasEnded": true,\s+"difference": null/);
  });
});

/** The phases of an order follow each other without a gap. */
function expectLife(order: OtlpSpan, spans: readonly OtlpSpan[]): void {
  const phases = spans.filter(({ parentSpanId }) => parentSpanId === order.spanId);
  expect(phases.map(({ name }) => name)).toEqual(["queued", "in flight", "working"]);
  expect([...phases.map((phase) => phase.startTimeUnixNano), order.endTimeUnixNano]).toEqual([
    order.startTimeUnixNano,
    ...phases.map((phase) => phase.endTimeUnixNano),
  ]);
  expect(order.events).toMatchObject([{ name: "fill" }]);
}
