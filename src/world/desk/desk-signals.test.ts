import { expect, test } from "vitest";

import type { AgentSignal } from "../../agents/agent-desk.ts";
import type { Market } from "../../agents/market.ts";
import { createInstrument } from "../../model/instrument.ts";
import { DeskSignals } from "../../desk-host/desk-signals.ts";

test("signals are withheld while a market's data is untrusted", () => {
  const instrument = createInstrument({ symbol: "ABM", base: "ABM", quote: "USD", tick: "0.01", lot: "1" });
  const market: Market = { symbol: "ABM", venue: "XSIM", instrument, venueActor: 0, index: 0 };
  let isTrusted = false;
  const signals = new DeskSignals({
    markets: [market],
    features: [],
    nowNs: () => 0,
    soon: (run) => run(),
    feed: { basisOf: () => ({ sequence: 1, midHalfTicks: 200 }), isTrusted: () => isTrusted, follow: () => undefined },
  });
  const told: AgentSignal[] = [];
  signals.deskOf("ann", (signal) => told.push(signal)).follow();
  const zoe = signals.deskOf("zoe", () => undefined);
  const signal = { name: "up", market, side: "buy", horizonNs: 1_000, confidence: 0.5 } as const;
  zoe.publish(signal);
  expect([told.length, signals.withheld, zoe.signals()]).toEqual([0, 1, []]);
  isTrusted = true;
  zoe.publish(signal);
  expect([told.length, signals.withheld]).toEqual([1, 1]);
});
