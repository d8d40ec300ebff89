import { expect, test } from "vitest";

import { NS_PER_SECOND } from "../../core/units.ts";
import { riskStage } from "../../testing/desk/risk-stage.ts";
import type { Kill, KillSwitch } from "./kill-switch.ts";
import { VOLATILITY_HALT, VolatilityHalts } from "./volatility-halts.ts";

const S = NS_PER_SECOND;

test("a pause expires without releasing other kills, and restarts the price comparison", () => {
  const { desk } = riskStage();
  const instrument = desk.scopes.all.find(({ kind, markets }) => kind === "instrument" && markets.includes(0))!;
  let kills: Kill[] = [{ scope: instrument, grade: "halt", by: "ann", atNs: 0, orders: [] }];
  const kill = {
    get engaged() {
      return kills;
    },
    engage: (scope: Kill["scope"], grade: Kill["grade"], { by, nowNs }: { by: string; nowNs: number }) =>
      kills.push({ scope, grade, by, atNs: nowNs, orders: [] }),
    release: (scope: Kill["scope"], by?: string) =>
      (kills = kills.filter((held) => held.scope !== scope || (by !== undefined && held.by !== by))),
  } as unknown as KillSwitch;
  const halts = new VolatilityHalts({ desk, kill, soon: (run) => run() }, [
    { instrument, moveMillionths: 10_000, windowNs: 60 * S, pauseNs: 20 * S, grade: "halt" },
  ]);
  const heldAt = (second: number, midTicks: number): readonly string[] => {
    Object.assign(desk.references[0], { bidTicks: midTicks - 1, askTicks: midTicks + 1 });
    halts.look(0, second * S);
    halts.tick(second * S);
    return kills.map(({ by }) => by);
  };
  expect(heldAt(0, 1_000)).toEqual(["ann"]);
  expect(heldAt(1, 1_010)).toEqual(["ann"]);
  expect(heldAt(2, 1_011)).toEqual(["ann", VOLATILITY_HALT]);
  expect(heldAt(21, 1_050)).toEqual(["ann", VOLATILITY_HALT]);
  expect(heldAt(22, 1_050)).toEqual(["ann"]);
  expect(heldAt(23, 1_050)).toEqual(["ann"]);
  expect(heldAt(24, 1_061)).toEqual(["ann", VOLATILITY_HALT]);
});
