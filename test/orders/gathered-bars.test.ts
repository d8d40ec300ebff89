// An exchange without candles, where the desk gathers a strategy's bars from quotes.
import { expect, test } from "vitest";
import { defineAgent } from "../../src/agents/define-agent.ts";
import { onBarsOf } from "../../src/agents/strategy/declared-agent.ts";
import { UnattendedDesk } from "../../src/testing/desk/unattended-desk.ts";
import { liveScenario } from "./order-rig.ts";

/** It buys at its first decision, and fails once on the bar on which it would leave. */
function holding(): UnattendedDesk {
  let hasFailed = false;
  const strategy = defineAgent(({ market }) => ({
    onBar(agent, { close }) {
      if (agent.isWarmingUp) return;
      if (close < 3_050 && agent.position(market) === 0) agent.buy(market, { qty: 1 });
      if (close < 3_050 || close > 3_150) return;
      if (hasFailed) return void agent.close(market);
      hasFailed = true;
      throw new Error("it dies on its exit");
    },
  }));
  const rig = new UnattendedDesk({
    scenario: liveScenario(),
    agent: onBarsOf(strategy, { interval: "5s", warmUp: 6 }),
    serve: () => ({ unsupported: "there are no candles" }),
  });
  return rig.start().changeRules({ lacksTrades: true }).run(47);
}

test("a strategy that fails gets its bars again, and the one on which it failed", () => {
  const rig = holding();
  expect(rig.held()).toBeGreaterThan(0);
  rig.move(310_000).run(2.2).move(320_000).run(8);
  expect([rig.held(), rig.alerts]).toEqual([0, expect.arrayContaining(["agentFailed"])]);
});

test("after the desk's own restart, an alert says for how long the position is unattended", () => {
  const rig = holding().crash().start().run(4);
  const alert = [...rig.desk.monitor.alerts.active].find(({ kind }) => kind.name === "positionUnattended");
  expect(alert?.detail).toContain("will not decide for about 35s");
  expect(rig.run(45).alerts).not.toContain("positionUnattended");
});
