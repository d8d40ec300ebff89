import { expect, test } from "vitest";

import { RandomStream } from "../../core/random.ts";
import { NS_PER_MILLISECOND, NS_PER_SECOND } from "../../core/units.ts";
import { EventLine } from "../../testing/desk/event-line.ts";
import { Connection } from "./connection.ts";
import { DEFAULT_INGEST_POLICY } from "./ingest-policy.ts";

const { reconnectNsMin, reconnectNsMax, silenceNsMax } = DEFAULT_INGEST_POLICY;

function openConnection(seed = 1) {
  const line = new EventLine();
  const attemptsNs: number[] = [];
  const connection = new Connection(DEFAULT_INGEST_POLICY, {
    get nowNs() {
      return line.nowNs;
    },
    random: RandomStream.named(seed, "test", "reconnects"),
    connect: () => attemptsNs.push(line.nowNs),
    disconnect: () => undefined,
    after: (delayNs, run) => line.plan(delayNs, run),
  });
  connection.open();
  return { line, attemptsNs, connection };
}

test("the wait doubles with each failure up to its limit, less a random part of up to half", () => {
  const { line, attemptsNs, connection } = openConnection();
  for (let failure = 0; failure < 12; failure++) {
    const attempts = attemptsNs.length;
    const fromNs = line.nowNs;
    connection.onDown();
    while (attemptsNs.length === attempts) line.runUntil(line.nowNs + NS_PER_MILLISECOND);
    const waitNs = attemptsNs[attempts] - fromNs;
    const mostNs = Math.min(reconnectNsMax, reconnectNsMin * 2 ** failure);
    expect(waitNs).toBeGreaterThanOrEqual(mostNs / 2);
    expect(waitNs).toBeLessThanOrEqual(mostNs);
  }
  expect(connection.wasLost).toBe(true);
});

test("two clients that lose their venue at one moment do not come back at one", () => {
  const nextNs = (seed: number): number => {
    const { line, attemptsNs, connection } = openConnection(seed);
    connection.onDown();
    line.runUntil(NS_PER_SECOND);
    return attemptsNs[1];
  };
  expect(nextNs(1)).not.toBe(nextNs(2));
});

test("a connection that was good is opened again at once, one that breaks soon is not", () => {
  const { line, attemptsNs, connection } = openConnection();
  const againNs = (): number => {
    const fromNs = line.nowNs;
    connection.onDown();
    line.runUntil(fromNs + reconnectNsMax);
    return attemptsNs[attemptsNs.length - 1] - fromNs;
  };
  for (let failure = 0; failure < 4; failure++) againNs();
  connection.onUp();
  expect(againNs()).toBeGreaterThan(reconnectNsMin);
  connection.onUp();
  line.runUntil(line.nowNs + reconnectNsMax + 1);
  expect(againNs()).toBeLessThanOrEqual(reconnectNsMin);
});

test("an unanswered connection attempt counts as failed", () => {
  const { line, attemptsNs } = openConnection();
  line.runUntil(silenceNsMax + reconnectNsMin);
  expect(attemptsNs).toHaveLength(2);
});

test("silence closes a connection, and traffic keeps it open", () => {
  const { connection } = openConnection();
  expect(connection.closeIfSilent(2 * silenceNsMax)).toBe(false);
  connection.onUp();
  expect(connection.closeIfSilent(silenceNsMax)).toBe(false);
  connection.onReceived(silenceNsMax);
  expect(connection.closeIfSilent(2 * silenceNsMax)).toBe(false);
  expect(connection.closeIfSilent(2 * silenceNsMax + 1)).toBe(true);
});
