import { expect, test } from "vitest";
import { NS_PER_MINUTE } from "../../core/units.ts";
import type { SessionCore } from "./session-core.ts";
import { WakeWatch } from "./wake-watch.ts";

interface Pace {
  readonly mode?: string;
  readonly minutes?: readonly [least: number, most: number];
  /** How long after its close a bar arrives. */
  readonly barLateS?: number;
}

/** The seconds at which a trader with bars of 4 minutes decides, if it starts at second 100. */
function decisions({ mode = "paper", minutes: [least, most] = [4, 4], barLateS = 2 }: Pace): number[] {
  const wake = {
    first: 0,
    intervalMin: least * NS_PER_MINUTE,
    intervalMax: most * NS_PER_MINUTE,
    moveBps: 20,
  };
  const session = {
    mode,
    nowMs: 100_000,
    seenMs: 100_000,
    agent: { nowNs: 0 },
    account: { alerts: () => [] },
    markets: [],
    state: {},
    settings: { wake, timeframes: [4 * NS_PER_MINUTE, 60 * NS_PER_MINUTE] },
  };
  const lastCloseMs = (): number => Math.max(0, Math.floor((session.seenMs - 1_000 * barLateS) / 240_000)) * 240_000;
  const watch = new WakeWatch(session as unknown as SessionCore, lastCloseMs);
  const seconds: number[] = [];
  for (; session.seenMs < 750_000; session.seenMs += 1_000)
    if (watch.take().length > 0) seconds.push(session.seenMs / 1_000);
  return seconds;
}

test.each<[Pace, number[]]>([
  [{}, [100, 242, 482, 722]],
  [{ mode: "live", minutes: [4, 8] }, [100, 482]],
  [{ barLateS: Infinity }, [100, 260, 500, 740]],
  [{ minutes: [5, 5] }, [100, 400, 700]],
])("with %j a trader decides at %j", (pace, seconds) => {
  expect(decisions(pace)).toEqual(seconds);
});
