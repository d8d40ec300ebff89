import { expect, test } from "vitest";

import { UserError } from "../../core/errors.ts";
import { DeskMetrics } from "./desk-metrics.ts";
import { MetricsServer } from "./metrics-server.ts";

const LOOPBACK = { host: "127.0.0.1", port: 0 };

test("serves metrics at one path, to read requests only", async () => {
  const server = await MetricsServer.open(new DeskMetrics([], () => 0), LOOPBACK);
  try {
    const answer = await fetch(server.url);
    expect([answer.status, answer.headers.get("content-type")]).toEqual([200, expect.stringMatching(/^text\/plain/)]);
    expect(await answer.text()).toMatch(/^process_cpu_seconds_total \d/m);
    expect((await fetch(new URL("/", server.url))).status).toBe(404);
    expect((await fetch(server.url, { method: "POST", body: "x" })).status).toBe(405);
  } finally {
    await server.close();
  }
  await expect(fetch(server.url)).rejects.toThrow();
});

test("reports a port that is in use", async () => {
  const first = await MetricsServer.open(new DeskMetrics([], () => 0), LOOPBACK);
  const port = Number(new URL(first.url).port);
  const second = MetricsServer.open(new DeskMetrics([], () => 0), { ...LOOPBACK, port });
  await expect(second).rejects.toThrow(UserError);
  await expect(second).rejects.toThrow(`127.0.0.1:${port}`);
  await first.close();
});
