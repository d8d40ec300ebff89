import { beforeEach, describe, expect, test } from "vitest";

import type { Signal } from "../signal.ts";
import type { SignalPool } from "./signal-pool.ts";

/** A pool's test fixture: a settable clock, and a way to deliver all signals in transit. */
export interface SignalPoolStage {
  readonly pool: SignalPool;
  nowNs: number;
  settle(): void;
}

export const SIGNAL: Signal = {
  name: "trend",
  venue: "XSIM",
  symbol: "ACME",
  from: "ann",
  side: "buy",
  qtyLots: 10,
  limitTicks: undefined,
  horizonNs: 60,
  confidence: 0.7,
  madeNs: 0,
  expiresNs: 100,
  basis: { sequence: 5, midHalfTicks: 201, features: ["flow"] },
};

/** The contract of every signal pool, for any transport. */
export function describeSignalPool(name: string, open: () => SignalPoolStage): void {
  describe(name, () => {
    let stage: SignalPoolStage;
    let heard: Signal[];
    const hear = (signal: Signal): void => {
      heard.push(signal);
    };

    beforeEach(() => {
      stage = open();
      heard = [];
    });

    test("sends subscribers the whole signal, once, and never from within the call", () => {
      stage.pool.subscribe({}, hear);
      stage.pool.publish(SIGNAL);
      expect(heard).toEqual([]);
      stage.settle();
      stage.settle();
      expect(heard).toEqual([SIGNAL]);
    });

    test.each([
      [{ name: "trend" }, 1],
      [{ name: "flow" }, 0],
      [{ symbol: "ACME", venue: "XSIM" }, 1],
      [{ symbol: "ACME", venue: "OTHER" }, 0],
      [{ name: "trend", symbol: "BOLT" }, 0],
    ])("%j finds %i of one signal, now and when it comes", (filter, count) => {
      stage.pool.subscribe(filter, hear);
      stage.pool.publish(SIGNAL);
      stage.settle();
      expect(heard).toHaveLength(count);
      expect(stage.pool.active(filter)).toHaveLength(count);
    });

    test("keeps each agent's latest signal, oldest first", () => {
      const other = { ...SIGNAL, from: "ben" };
      const changed = { ...SIGNAL, side: "sell" } as const;
      for (const signal of [SIGNAL, other, changed]) stage.pool.publish(signal);
      stage.settle();
      expect(stage.pool.active({})).toEqual([other, changed]);
    });

    test("lets a signal hold until it expires, and no longer", () => {
      stage.pool.publish(SIGNAL);
      stage.settle();
      stage.nowNs = 100;
      expect(stage.pool.active({})).toEqual([SIGNAL]);
      stage.nowNs = 101;
      expect(stage.pool.active({})).toEqual([]);
    });

    test("does not deliver a signal that expired in transit", () => {
      stage.pool.subscribe({}, hear);
      stage.pool.publish(SIGNAL);
      stage.nowNs = 101;
      stage.settle();
      expect(heard).toEqual([]);
    });

    test("delivers nothing after a subscription ends", () => {
      const end = stage.pool.subscribe({}, hear);
      stage.pool.publish(SIGNAL);
      end();
      stage.settle();
      expect(heard).toEqual([]);
    });
  });
}
