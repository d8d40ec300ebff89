// What a chat can do while no desk answers. test/e2e/chat-commands.slow.test.ts has a desk that trades.
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { DeskFolder } from "../../live/desk/desk-folder.ts";
import type { DeskStatus } from "../../live/desk/desk-status.ts";
import { KillLatch } from "../../live/desk/kill-latch.ts";
import { readScenarioFile } from "../../runs/inputs/read-scenario.ts";
import { deskWithTerms } from "../trade/desk-terms.ts";
import { ChatCommands } from "./chat-commands.ts";
import { checkListeners } from "./chat-listener.ts";
import { CommandJournal } from "./command-journal.ts";
import { DeskRemote } from "./desk-remote.ts";

const GROUP = -10042;

function openGroup() {
  const folder = new DeskFolder(mkdtempSync(join(tmpdir(), "chat-")));
  onTestFinished(() => rmSync(folder.path, { recursive: true }));
  const lines: string[] = [];
  const replies: string[] = [];
  const log = (line: string): void => void lines.push(line);
  const commands = new ChatCommands({
    owner: { user: 42, chat: GROUP },
    desk: new DeskRemote(folder, "Telegram user 42"),
    journal: new CommandJournal(folder, log),
    reply: (paragraphs) => replies.push(...paragraphs),
    log,
  });
  let update = 0;
  const say = async (text: string, { user = 42, atMs = 0 } = {}): Promise<string> => {
    const message = { update: ++update, user, chat: GROUP, text, bot: "desk_bot", sentMs: atMs, readMs: atMs };
    await commands.hear({ ...message, isPrivate: false, isBacklog: false });
    return replies.splice(0).join("\n");
  };
  const propose = async (atMs = 0): Promise<string> =>
    /\/confirm \d+/.exec(await say("/flatten", { atMs }))?.[0] ?? "no code";
  const grades = (): string[] => new KillLatch(folder).read().map(({ grade }) => grade);
  return { folder, lines, say, propose, grades };
}

test("a pause is written down for the desk's return, even if the journal of commands cannot be written", async () => {
  const { folder, lines, say, grades } = openGroup();
  mkdirSync(folder.file("commands.ndjson"));
  expect(await say("/pause")).toContain("holds as soon as the desk is back");
  expect(grades()).toEqual(["reduceOnly"]);
  expect(lines[0]).toMatch(/commands.ndjson cannot be written .* so it lacks .*"command":"\/pause"/);
});

test("a command that is repeated within its second is journaled, and leaves the first one's code valid", async () => {
  const { folder, say, propose, grades } = openGroup();
  const confirmation = await propose();
  expect(await say("/flatten")).toBe("");
  await say(confirmation);
  expect(grades()).toEqual(["flatten"]);
  expect(readFileSync(folder.file("commands.ndjson"), "utf8").match(/"command":"\/flatten"/g)).toHaveLength(2);
});

test("talk in a group and other bots' commands get no answer", async () => {
  const { say, grades } = openGroup();
  expect([await say("pause"), await say("/weather"), await say("/pause", { user: 7 })]).toEqual(["", "", ""]);
  expect(await say("/help")).toContain("/flatten cancels all orders");
  expect(grades()).toEqual([]);
});

test("a flatten takes only its owner's code, in time, and none that a later command has replaced", async () => {
  const { say, propose, grades } = openGroup();
  expect(await say(await propose(), { user: 7 })).toBe("");
  expect(await say(await propose(1_000), { atMs: 61_001 })).toContain("has expired");
  const replaced = await propose();
  await say("/close");
  expect(await say(replaced)).toContain("no /close or /flatten waits");
  expect(await say("/flatten BTCUSDT")).not.toContain("/confirm");
  expect(grades()).toEqual([]);

  expect(await say(await propose(), { atMs: 60_000 })).toMatch(/NOT HALTED: .*venues.json is missing/);
  expect(grades()).toEqual(["flatten"]);
});

test("a flatten's question also names what no strategy owns", async () => {
  const { say } = openGroup();
  const market = { venue: "LOCAL", symbol: "ETHUSDT", bid: "3000", ask: "3001" };
  const own = { ...market, agent: "dip", qty: "0.5", entryPrice: "2900", stopPrices: [], targetPrices: [] };
  const holding = (...holdings: object[]): unknown =>
    vi
      .spyOn(DeskRemote.prototype, "status")
      .mockResolvedValue({ positions: [market], holdings } as unknown as DeskStatus);
  holding(own);
  expect(await say("/flatten")).toMatch(/dip holds 0.5 ETHUSDT.* before fees$/);
  holding(own, { ...own, agent: "house", qty: "-0.2" });
  expect(await say("/flatten", { atMs: 2_000 })).toMatch(/dip holds 0.5[^]*closed too.*\n-0.2 ETHUSDT at LOCAL$/);
});

test("two desks of a scenario cannot both take commands", () => {
  const { desks } = readScenarioFile(join(import.meta.dirname, "../../../examples/bus/two-desks.yaml"));
  const listening = desks.map((desk) => deskWithTerms(desk, { notify: ["telegram"], telegramUser: 42 }));
  expect(() => checkListeners(listening)).toThrow("would take commands from one Telegram bot");
});
