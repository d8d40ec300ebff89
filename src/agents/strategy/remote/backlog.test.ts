import { expect, test } from "vitest";
import type { AgentHost } from "../../hosted-agent.ts";
import type { Quote } from "../../port.ts";
import { Backlog } from "./backlog.ts";

/** A strategy that is busy until `work` is called, with room for two of each kind. */
function busyStrategy() {
  const seen: unknown[] = [];
  const steps: (() => void)[] = [];
  const inbox = { max: 2, drop: ({ type }: { type: string }, cause: string) => seen.push(`${type} ${cause}`) };
  const host = { nowNs: 0, peers: { inbox }, port: { notice: (text: string) => seen.push(text) } };
  const backlog = new Backlog({
    name: "mine",
    host: host as unknown as AgentHost,
    inTurn: (step) => steps.push(step),
    handle: (_, event) => seen.push(event),
  });
  backlog.onLoaded({ version: 1, bars: {}, handlers: ["onPeerMessage", "onQuote", "onNote"] });
  backlog.onStarted();
  const work = (): unknown[] => {
    for (const step of steps.splice(0)) step();
    return seen.splice(0);
  };
  return { backlog, host, work };
}

const message = (type: string, expiresNs: number) => ({ from: "a", to: "mine", type, sentNs: 0, expiresNs });

test("messages that find no room, or expire while they wait, are counted", () => {
  const { backlog, host, work } = busyStrategy();
  for (const each of [message("old", 4), message("good", 5), message("third", 9)]) backlog.onPeerMessage(each);
  host.nowNs = 5;
  expect(work()).toEqual(["third inboxFull", "old expired", message("good", 5)]);
  backlog.onPeerMessage(message("later", 9));
  expect(work()).toEqual([message("later", 9)]);
});

test("a note that finds no room is named", () => {
  const { backlog, work } = busyStrategy();
  for (const note of [1, 2, 3]) backlog.onBroadcast("onNote", note);
  expect(work()).toEqual(["a note was dropped, since too many were waiting", 1, 2]);
});

test("quotes of one moment all come, and those that have waited give way to the newest", () => {
  const { backlog, host, work } = busyStrategy();
  const market = {};
  const bidsAfter = (...arrivals: [timeNs: number, bidTicks: number][]): number[] => {
    for (const [timeNs, bidTicks] of arrivals) {
      host.nowNs = timeNs;
      backlog.onQuote({ market, bidTicks } as Quote);
    }
    return work().map((quote) => (quote as Quote).bidTicks);
  };
  expect(bidsAfter([0, 1], [5, 2])).toEqual([1, 2]);
  expect(bidsAfter([1e9, 3], [1e9, 4], [2e9, 5], [3e9, 6])).toEqual([6]);
  expect(bidsAfter([4e9, 7])).toEqual([7]);
});
