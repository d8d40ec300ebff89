import { expect, test } from "vitest";

import type { AgentFactory } from "../../src/agents/port.ts";
import { MAILBOX_EVENTS_MAX } from "../../src/kernel/mailboxes.ts";
import { RunsFolder, replay } from "../../src/testing/recorded-run.ts";
import { FEW, scenarioOf } from "../../src/testing/scenario-text.ts";

const OWN = scenarioOf({ population: FEW, agents: ["{ file: ./own.ts, name: own, parameters: { mode: loud } }"] });

test("an agent whose mailbox overflows fails the run, and the replay fails at the same event", async () => {
  using folder = new RunsFolder();
  const factories = {
    "./own.ts": (() => ({
      onStart: (agent) => {
        for (let i = 0; i <= MAILBOX_EVENTS_MAX; i++) agent.setTimer(180e9, i);
        agent.spend(300e9);
      },
    })) satisfies AgentFactory,
  };
  const { failure, directory, summary } = await folder.record(OWN, { factories });
  expect(failure?.message).toMatch(
    /^own-1 failed at event \d+ \(timer \d+, 180000000000 ns\): its mailbox is full \(\d+ events\): it cannot keep up$/,
  );
  const again = await replay(directory.journal, { factories });
  expect([again.proof, again.failure?.message]).toEqual(["equal", failure?.message]);
  const before = await replay(directory.journal, { factories, eventsMax: summary.events });
  expect([before.proof, before.failure]).toEqual(["partial", undefined]);
  await expect(replay(directory.journal, { factories: { "./own.ts": () => ({}) } })).rejects.toThrow(
    /the replay differs/,
  );
});
