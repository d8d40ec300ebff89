import { expect, test } from "vitest";

import { kafkaAddress, topicOf } from "./kafka-address.ts";

test("an address names its brokers, TLS and the login, and its name has no credentials", () => {
  expect(kafkaAddress("kafkas://me:p%40ss@a,b:9093,[::1]?sasl=plain")).toEqual({
    name: "kafkas://a,b:9093,[::1]",
    servers: [
      { host: "a", port: 9092 },
      { host: "b", port: 9093 },
      { host: "::1", port: 9092 },
    ],
    hasTls: true,
    login: { mechanism: "PLAIN", username: "me", password: "p@ss" },
  });
  expect(kafkaAddress("kafka://a")).toMatchObject({ hasTls: false, login: undefined });
});

test.each([
  ["kafka://me:x@a", "SCRAM-SHA-512"],
  ["kafka://me:x@a?sasl=SCRAM-SHA-256", "SCRAM-SHA-256"],
  ["kafka://me:x@a,kafka://b?sasl=plain", "PLAIN"],
])("%s logs in with %s", (text, mechanism) => {
  expect(kafkaAddress(text).login?.mechanism).toBe(mechanism);
});

test.each([
  ["kafka://", "expected kafka://"],
  ["kafka+ssl://me:hunter2@a", "kafkas://… for TLS"],
  ["kafka://me:hunter2%@a", "percent-encoded"],
  ["kafka://me:1#hunter2@a", "percent-encoded"],
  ["kafka://a:0", "expected kafka://"],
  ["kafkas://a,kafka://b", "expected kafka://"],
  ["kafka://me:hunter2@a/signals", "named after the scenario"],
  ["kafka://hunter2@a", "both a user and a password"],
  ["kafka://a?sasl=plain", "both a user and a password"],
  ["kafka://me:hunter2@a?sasl=gssapi", "?sasl=plain"],
  ["kafka://a?password=hunter2", "?sasl=plain"],
  ["kafka://a,kafka://me:hunter2@b", "one login"],
])("%s is refused without its password", (text, advice) => {
  expect(() => kafkaAddress(text)).toThrow(advice);
  expect(() => kafkaAddress(text)).toThrow(/^--bus: (?!.*hunter2)/);
});

test("every channel gets a valid topic of its own", () => {
  const long = "x".repeat(300);
  const names = ["a-b", "a_b", "a%2Eb", "a%20b", "a(b", "%C3%A9", "%C3%A8", `${long}1`, `${long}2`];
  const topics = names.map((name) => topicOf(`tradeswarm.${name}.live`));
  expect(topics[0]).toBe("tradeswarm.a-b.live");
  expect(topics[1]).toMatch(/^tradeswarm\.a-b\.live\.[0-9a-f]{16}$/);
  expect(new Set(topics).size).toBe(names.length);
  for (const topic of topics) expect(topic).toMatch(/^tradeswarm\.[A-Za-z0-9.-]{1,238}$/);
});
