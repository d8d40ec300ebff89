import { expect, test } from "vitest";

import type { ActorContext } from "../../kernel/actor.ts";
import { DeskAction, deskOperation } from "../../model/desk-control.ts";
import { ANN, riskStage } from "../../testing/desk/risk-stage.ts";
import type { OperatedDesk } from "../../desk-host/desk-operator.ts";
import { DeskOperator } from "../../desk-host/desk-operator.ts";

test("a fill is claimed for an agent, and for nothing else", () => {
  const { desk } = riskStage();
  const claimed: [fill: number, agent: number][] = [];
  const claim = (fill: number, agent: number): unknown => claimed.push([fill, agent]);
  const operator = new DeskOperator({ path: { risk: { desk }, claim } } as unknown as OperatedDesk);
  for (const [kind, name] of [
    ["agent", "ann"],
    ["strategy", "makers"],
  ] as const) {
    const scope = desk.scopes.find(kind, name)?.number ?? -1;
    operator.onMessage({ nowNs: 0 } as ActorContext, deskOperation(DeskAction.claimFill, { scope, item: 7 }), 0);
  }
  expect(claimed).toEqual([[7, ANN]]);
});

test("a refused message is tried once more", () => {
  const retried: number[] = [];
  const retry = (message: number): unknown => retried.push(message);
  const { desk } = riskStage();
  const operator = new DeskOperator({ path: { risk: { desk } }, ingest: { replay: retry } } as unknown as OperatedDesk);
  operator.onMessage({ nowNs: 0 } as ActorContext, deskOperation(DeskAction.retryMessage, { item: 12 }), 0);
  expect(retried).toEqual([12]);
});
