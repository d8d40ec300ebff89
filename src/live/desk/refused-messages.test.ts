import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { afterEach, beforeEach, expect, test } from "vitest";

import { QuoteWord } from "../../model/market-data.ts";
import { RECORD_WORDS, RecordKind } from "../../model/record.ts";
import { ServedMarket } from "../../testing/served-market.ts";
import { requestDesk } from "../control/control-socket.ts";
import { attendDesk } from "./attend-desk.ts";
import { DeskFolder } from "./desk-folder.ts";
import { DeskProcess } from "./desk-process.ts";
import type { DeskStatus } from "./desk-status.ts";
import { ServedVenues } from "./served-venues.ts";

let market: ServedMarket;
let folder: DeskFolder;
const stop = new AbortController();

beforeEach(async () => {
  market = await ServedMarket.open();
  folder = new DeskFolder(mkdtempSync(join(tmpdir(), "desk-refused-")));
});
afterEach(async () => {
  stop.abort();
  await market.close();
  rmSync(folder.path, { recursive: true });
});

/** Best prices of which the bid is above the ask. */
function crossedQuote(eventNs: number): Int32Array {
  const words = new Int32Array(RECORD_WORDS);
  words[0] = RecordKind.quote;
  words[QuoteWord.bidTicks] = 102;
  words[QuoteWord.askTicks] = 101;
  words[QuoteWord.bidLots] = words[QuoteWord.askLots] = 1;
  const doubles = new Float64Array(words.buffer);
  doubles[QuoteWord.lastSequence >> 1] = 1;
  doubles[QuoteWord.eventNs >> 1] = eventNs;
  return words;
}

async function statusOf(): Promise<DeskStatus> {
  const answer = await requestDesk(folder, { ask: "status" }, { patienceMs: 10_000 });
  if (typeof answer === "string" || "problem" in answer) throw new Error("the desk does not answer");
  return answer.status;
}

test("a running desk lists what it has refused, and looks at it once more when asked to", async () => {
  const { scenario, sessions } = market.world;
  const log = (): void => undefined;
  const desk = await DeskProcess.start(
    {
      scenario: { ...scenario, desks: scenario.desks.map((spec) => ({ ...spec, remote: false })) },
      name: "alpha",
      factories: new Map(),
      venues: new ServedVenues(scenario, {
        desk: "alpha",
        address: market.server.address,
        key: market.server.keyOf("alpha"),
        log,
      }),
      journal: folder.journal,
      role: "leader",
      log,
    },
    stop.signal,
  );
  const ended = attendDesk(desk!, { folder, signal: stop.signal, log });
  const session = sessions.find((each) => each.desk === "alpha");
  await expect.poll(async () => (await statusOf()).feeds[0].messages).toBeGreaterThan(0);
  session?.relay.outside?.(crossedQuote(desk!.nowNs), 1);
  await expect.poll(async () => (await statusOf()).refusedMessages).toMatchObject([{ number: 1, reason: "crossed" }]);
  expect(await requestDesk(folder, { ask: "retry", message: 7 }, { patienceMs: 10_000 })).toEqual({
    problem: "no refused message 7 is kept: those kept are 1 to 1",
  });
  await requestDesk(folder, { ask: "retry", message: 1 }, { patienceMs: 10_000 });
  // It is as wrong as before, and kept under a new number.
  await expect.poll(async () => (await statusOf()).refusedMessages).toMatchObject([{ number: 2, reason: "crossed" }]);
  stop.abort();
  await ended;
});
