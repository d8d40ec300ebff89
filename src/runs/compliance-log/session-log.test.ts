import { mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { Actor } from "../../kernel/actor.ts";
import { RecordKind } from "../../model/record.ts";
import { Side } from "../../model/side.ts";
import { borrowedRecords } from "../../model/structured.ts";
import { loadFiles } from "../../loading/inputs/load-files.ts";
import { scenarioText } from "../../testing/scenario-text.ts";
import { prepareDesk, StandaloneDesk } from "../../world/desk/standalone-desk.ts";
import { parseScenario } from "../../world/scenario/parse.ts";
import { openSessions } from "../tapes/desk-sessions.ts";
import { marketRowReader } from "./market-rows.ts";
import { type LoggedRow, sessionLog } from "./session-log.ts";
import { SessionRecorder } from "../tapes/session-recorder.ts";

function scenarioOf(file: string, lots: number) {
  const agents = [`{ file: ./${file}, name: bidder, desk: alpha, parameters: { lots: ${lots} } }`];
  return parseScenario(scenarioText({ population: [], agents, desks: ["{ name: alpha }"] }), "test");
}

/** A session with one order, at a venue that never answers. Its code is named after its tag. */
async function record(folder: string, epoch: number, tag: string) {
  const agent = join(folder, `${tag}.mjs`);
  writeFileSync(
    agent,
    `export default ({ market, parameters }) => ({
      onStart(agent) { agent.setTimer(1e9); },
      onTimer(agent) { agent.submit(market, { side: "buy", priceTicks: 99_000, qtyLots: parameters.lots, tag: "${tag}" }); },
    });`,
  );
  const scenario = scenarioOf(`${tag}.mjs`, epoch);
  const { factories, files } = await loadFiles(scenario, agent, undefined);
  let entries = 0;
  const journal = { earlier: [], onDurable: () => undefined, write: () => ++entries };
  const desk = prepareDesk(scenario, { name: "alpha", factories, journal });
  const options = { folder, scenario, files, epoch, code: `code of ${tag}`, startNs: 0, log: () => undefined };
  const recorder = new SessionRecorder(desk, options);
  const timed = (actor: Actor): Actor => ({
    onStart: (context) => actor.onStart?.(context),
    onMessage: () => undefined,
    onTimer(context, number) {
      actor.onTimer?.(context, number);
      recorder.onHandled(context.nowNs, 1e6);
      context.spend(1e6);
    },
  });
  new StandaloneDesk(scenario, { desk, timed, startNs: 0, life: epoch }).kernel.run(1.5e9);
  recorder.close();
  return files[0].sha256;
}

async function logOf(folder: string) {
  const [desk] = await openSessions(folder);
  const rows: LoggedRow[] = [];
  for await (const row of sessionLog(desk, { originMs: 0, hasMarketData: false, onGap: () => undefined }))
    rows.push(row);
  return rows.filter(({ kind, by }) => kind === "deskStarted" || by === "bidder-1");
}

test("each start says which code ran with which parameters, and its orders name it, also once its tape's start is gone", async () => {
  const folder = mkdtempSync(join(tmpdir(), "session-log-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const hashes = [await record(folder, 1, "old"), await record(folder, 2, "new")];
  const expected = (firstBasis: string) => [
    { kind: "deskStarted", epoch: 1, code: "code of old" },
    { epoch: 1, code: "code of old", tag: "old", basis: firstBasis },
    { kind: "deskStarted", epoch: 2, code: "code of new" },
    { epoch: 2, code: "code of new", tag: "new", basis: "replay" },
  ];
  const whole = await logOf(folder);
  expect(whole).toMatchObject(expected("replay"));
  expect([whole[0], whole[2]].map(({ value }) => JSON.parse(String(value)) as unknown)).toMatchObject(
    hashes.map((sha256, at) => ({ files: [{ sha256 }], agents: [{ parameters: { lots: at + 1 } }] })),
  );

  renameSync(join(folder, "session-1.ndjson.gz"), join(folder, "continued-1-2.ndjson.gz"));
  const trimmed = await logOf(folder);
  expect(trimmed).toMatchObject(expected("tape"));
  expect(trimmed[0]).toEqual(whole[0]);
});

const level = (priceTicks: number, lots: number) => ({ priceTicks, lots });

test.each([
  [
    { kind: "quote", bidTicks: 9_999, bidLots: 5, askTicks: 0, askLots: 0 },
    [{ kind: "quote", bidPrice: "99.99", bidQty: "5", askPrice: undefined }],
  ],
  [
    { kind: "bookSnapshot", bids: [level(9_999, 5)], asks: [level(10_001, 2)] },
    [{ kind: "bookSnapshot", bids: '[["99.99","5",null]]', asks: '[["100.01","2",null]]' }],
  ],
  [
    {
      kind: "bookDelta",
      updates: [
        { side: Side.buy, ...level(9_999, 0) },
        { side: Side.sell, ...level(10_002, 3) },
      ],
    },
    [
      { kind: "levelChanged", side: "buy", price: "99.99", levelQty: "0", following: 1 },
      { kind: "levelChanged", side: "sell", price: "100.02", levelQty: "3", following: 0 },
    ],
  ],
  [
    { kind: "trade", priceTicks: 10_001, qtyLots: 2, aggressor: Side.buy },
    [{ kind: "publicTrade", side: "buy", price: "100.01", qty: "2" }],
  ],
  [
    { kind: "liquidation", priceTicks: 9_000, qtyLots: 7, side: Side.sell },
    [{ kind: "liquidation", side: "sell", price: "90.00", qty: "7" }],
  ],
  [{ kind: "markPrice", markTicks: 10_000.7 }, [{ kind: "markPrice", price: "100.007" }]],
  [{ kind: "fundingRate", rate: 0.0001, nextNs: 9 }, [{ kind: "fundingRate", value: "0.0001", untilNs: 9 }]],
  [{ kind: "status", status: "halted" }, [{ kind: "tradingPhase", phase: "halted" }]],
])("market data on a tape become rows in prices and quantities: %j", (fields, expected) => {
  const event = { market: 0, eventNs: 4, ...fields };
  const words = borrowedRecords(RecordKind.structured, { kind: "marketData", event });
  const base64 = Buffer.from(words.slice().buffer).toString("base64");
  const rows = marketRowReader(scenarioOf("any.mjs", 1))(["input", 5, 0, base64]);
  expect(rows).toMatchObject(expected.map((row) => ({ ...row, timeNs: 5, eventTimeNs: 4, source: "delivery" })));
});
