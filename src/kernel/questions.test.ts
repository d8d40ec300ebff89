import { describe, expect, test } from "vitest";

import { exactJson } from "../core/exact-json.ts";
import { RecordKind } from "../model/record.ts";
import { readStructured } from "../model/structured.ts";
import { FakeClock } from "../testing/fake-clock.ts";
import type { Actor } from "./actor.ts";
import type { ExternalInput } from "./external-input.ts";
import { discardingJournal } from "./journal-port.ts";
import { Kernel } from "./kernel.ts";
import { ConstantLink } from "./links.ts";
import type { Services } from "./outside.ts";
import { Outside } from "./outside.ts";
import { QUESTIONS_OPEN_MAX } from "./questions.ts";
import { systemClock } from "./system-clock.ts";
import { VirtualDriver } from "./virtual-driver.ts";
import { WallDriver } from "./wall-driver.ts";

const UNTIL_NS = 1_000;

interface Asked {
  readonly atNs: number;
  readonly service: string;
  readonly request?: unknown;
  readonly latencyNs?: number;
}

/** An actor that asks at given times, beside one with a timer every 10 ns, and what both live through. */
function stage(
  questions: readonly Asked[],
  { ticks = true } = {},
): { kernel: Kernel; log: string[]; inputs: ExternalInput[] } {
  const log: string[] = [];
  const inputs: ExternalInput[] = [];
  const journal = {
    ...discardingJournal,
    input: (timeNs: number, to: number, records: Int32Array) =>
      void inputs.push({ timeNs, to, records: records.slice() }),
  };
  const kernel = new Kernel({ seed: 1, link: new ConstantLink(0), journal });
  const asker: Actor = {
    onStart: (context) => questions.forEach(({ atNs }, place) => context.setTimer(atNs, place)),
    onTimer: (context, place) => {
      const { service, request = null, latencyNs } = questions[place];
      context.ask?.(service, request, latencyNs === undefined ? {} : { latencyNs });
    },
    onMessage: ({ nowNs, sender }, words, at) => {
      log.push(`${nowNs} ${sender} ${words[at] === RecordKind.answer} ${exactJson(readStructured(words, at))}`);
    },
  };
  const ticker: Actor = {
    onStart: (context) => void context.setTimer(10, 0),
    onTimer: (context) => {
      if (context.nowNs % 100 === 0) log.push(`${context.nowNs} tick`);
      context.setTimer(context.nowNs + 10, 0);
    },
    onMessage: () => undefined,
  };
  kernel.add("asker", asker);
  if (ticks) kernel.add("ticker", ticker);
  return { kernel, log, inputs };
}

/** Services on a clock that only moves while the driver sleeps. */
function slowServices(clock: FakeClock): Services {
  const after = (ms: number, value: unknown): Promise<unknown> =>
    new Promise((resolve) => clock.at(clock.nowMs() + ms, () => resolve(value)));
  return {
    slow: (request) => after(5_000, { echo: request }),
    quick: (request) => ({ echo: request }),
    broken: () => Promise.reject(new Error("out of order")),
    odd: () => Promise.resolve({ when: new Date(0) }),
  };
}

async function fly(questions: readonly Asked[], inputs: readonly ExternalInput[] = []) {
  const { kernel, log, inputs: journaled } = stage(questions);
  const clock = new FakeClock();
  const driver = new VirtualDriver(kernel, { clock, inputs, outside: new Outside(slowServices(clock)) });
  const end = await driver.run({ untilNs: UNTIL_NS });
  return { kernel, log, journaled, end, clock };
}

describe("a question in simulated time", () => {
  test("is answered after its stated latency, however long the service takes, and the clock waits without spinning", async () => {
    const { log, end, clock } = await fly([{ atNs: 100, service: "slow", request: [1n, "a"], latencyNs: 250 }]);
    expect(end).toBe("time");
    expect(log.slice(0, 5)).toEqual([
      "100 tick",
      "200 tick",
      "300 tick",
      '350 -1 true {"question":1,"answer":{"echo":[{"$bigint":"1"},"a"]}}',
      "400 tick",
    ]);
    expect(clock.sleeps).toBeLessThan(10);
  });

  test("is answered after the time that the service really took, where no latency is stated", async () => {
    const { kernel, log, inputs } = stage([{ atNs: 100, service: "timer" }], { ticks: false });
    const outside = new Outside({ timer: () => new Promise((resolve) => setTimeout(resolve, 2, "rung")) });
    await new VirtualDriver(kernel, { clock: systemClock, outside }).run();
    expect(log).toEqual([`${inputs[0].timeNs} -1 true {"question":1,"answer":"rung"}`]);
    // Timers of Node may ring a little early.
    expect(inputs[0].timeNs).toBeGreaterThan(1_000_000);
  });

  test("gets its answer in order of arrival, whichever service is quicker", async () => {
    const { log } = await fly([
      { atNs: 100, service: "slow", request: 1, latencyNs: 500 },
      { atNs: 110, service: "slow", request: 2, latencyNs: 90 },
    ]);
    const answers = log.filter((line) => line.includes("question")).map((line) => line.split(" ")[0]);
    expect(answers).toEqual(["200", "600"]);
  });

  test.each([
    ["nobody", "there is no service nobody; there are slow, quick, broken, odd"],
    ["broken", "broken failed: out of order"],
    [
      "odd",
      'the answer of odd cannot be used: expected a value that JSON can hold, found an object of a class at "answer.when"',
    ],
  ])("to %s is answered by an error", async (service, error) => {
    const { log } = await fly([{ atNs: 5, service, latencyNs: 10 }]);
    expect(log[0]).toBe(`15 -1 true ${JSON.stringify({ question: 1, error })}`);
  });

  test("needs no service in a replay: the journal's inputs make the same run", async () => {
    const questions = [
      { atNs: 100, service: "slow", request: "a", latencyNs: 250 },
      { atNs: 120, service: "quick", request: "b", latencyNs: 0 },
      { atNs: 900, service: "slow", request: "c", latencyNs: 5_000 },
    ];
    const flown = await fly(questions);
    expect(flown.journaled).toHaveLength(2);
    const { kernel } = stage(questions);
    await new VirtualDriver(kernel, { clock: new FakeClock(), inputs: flown.journaled }).run({ untilNs: UNTIL_NS });
    expect(kernel.tape.digest()).toBe(flown.kernel.tape.digest());
  });

  test("is asked anew in a fork only where the inputs have no answer", async () => {
    const questions = [
      { atNs: 100, service: "slow", request: "a", latencyNs: 250 },
      { atNs: 400, service: "slow", request: "b", latencyNs: 100 },
    ];
    const flown = await fly(questions);
    const forked = await fly(questions, flown.journaled.slice(0, 1));
    expect(forked.log).toEqual(flown.log);
    expect(forked.kernel.tape.digest()).toBe(flown.kernel.tape.digest());
  });

  test("does not keep a run from being stopped", async () => {
    const { kernel } = stage([{ atNs: 100, service: "never" }]);
    const clock = new FakeClock();
    const outside = new Outside({ never: () => new Promise(() => undefined) });
    const stopping = new AbortController();
    clock.at(clock.nowMs() + 3_000, () => stopping.abort());
    const driver = new VirtualDriver(kernel, { clock, outside });
    expect(await driver.run({ untilNs: UNTIL_NS, signal: stopping.signal })).toBe("stopped");
    expect(kernel.nowNs).toBe(100);
    outside.close();
  });

  test("is refused beyond the limit of open ones, and with a request that JSON cannot hold", async () => {
    const many = Array.from({ length: QUESTIONS_OPEN_MAX + 1 }, () => ({ atNs: 5, service: "slow", latencyNs: 10 }));
    await expect(fly(many)).rejects.toThrow(`at most ${QUESTIONS_OPEN_MAX} questions`);
    await expect(fly([{ atNs: 5, service: "slow", request: () => 1 }])).rejects.toThrow("found function");
  });
});

test("a question by the wall clock is answered when the answer comes, and time goes on until then", async () => {
  const { kernel, log } = stage([{ atNs: 100, service: "slow", request: "x", latencyNs: 1 }]);
  const clock = new FakeClock();
  const services: Services = {
    slow: () => new Promise((resolve) => clock.at(clock.nowMs() + 0.0005, () => resolve("done"))),
  };
  const driver = new WallDriver(kernel, { clock, outside: new Outside(services) });
  expect(await driver.run({ untilNs: 3_000 })).toBe("time");
  const place = log.findIndex((line) => line.includes("question"));
  expect(log[place]).toMatch(/^\d+ -1 true \{"question":1,"answer":"done"\}$/);
  expect(log.slice(0, place)).toContain("500 tick");
});

test("answers that are due at the same time arrive in the order of their questions", async () => {
  const { log } = await fly(["slow", "quick"].map((service) => ({ atNs: 5, service, latencyNs: 10 })));
  expect(log.join(" ").match(/(?<="question":)\d/g)).toEqual(["1", "2"]);
});

test.each([-1, 0.5, NaN, Infinity])("a question with a latency of %d ns is refused", async (latencyNs) => {
  await expect(fly([{ atNs: 5, service: "quick", latencyNs }])).rejects.toThrow(
    `whole nanoseconds, found ${latencyNs}`,
  );
});

test("the limit of open questions is the same under any driver, and answers free their places", async () => {
  const many = Array.from({ length: QUESTIONS_OPEN_MAX }, () => ({ atNs: 5, service: "quick", latencyNs: 10 }));
  const last = { atNs: 20, service: "quick", latencyNs: 10 };
  expect(() => stage([...many, last]).kernel.run(UNTIL_NS)).toThrow(`at most ${QUESTIONS_OPEN_MAX} questions`);
  expect((await fly([...many, last])).journaled).toHaveLength(QUESTIONS_OPEN_MAX + 1);
});

test("a service cannot change the actor's own copy of a request", async () => {
  const request = ["hello"];
  const { kernel } = stage([{ atNs: 5, service: "chat", request, latencyNs: 10 }]);
  const outside = new Outside({ chat: (messages) => (messages as string[]).push("reply") });
  await new VirtualDriver(kernel, { clock: new FakeClock(), outside }).run({ untilNs: UNTIL_NS });
  expect(request).toEqual(["hello"]);
});
