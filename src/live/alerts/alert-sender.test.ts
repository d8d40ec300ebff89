import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import type { Server } from "node:http";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { afterEach, describe, expect, test } from "vitest";

import { alertKind } from "../../desk/monitor/alert-kinds.ts";
import type { AlertChannel, Notification } from "../../desk/monitor/escalation.ts";
import { AlertSender, ATTEMPTS_MAX } from "./alert-sender.ts";
import { MESSAGES_WAITING_MAX } from "./post-webhook.ts";

const servers: Server[] = [];
const folders: string[] = [];

afterEach(async () => {
  for (const server of servers.splice(0)) {
    server.close();
    server.closeAllConnections();
    await once(server, "close");
  }
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true });
});

/** Answers each request with the next of these, and then with the last for ever. */
async function webhook(...statuses: readonly number[]): Promise<{ to: AlertChannel; bodies: string[] }> {
  const bodies: string[] = [];
  const server = createServer((request, response) => {
    let body = "";
    request.setEncoding("utf8").on("data", (text: string) => (body += text));
    request.on("end", () => {
      response.writeHead(statuses[Math.min(bodies.push(body), statuses.length) - 1]).end();
    });
  });
  servers.push(server);
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return { to: { kind: "webhook", url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/hook` }, bodies };
}

function sender(closingMs = 60_000): { sender: AlertSender; lines: string[]; outcomes: string[] } {
  const lines: string[] = [];
  const outcomes: string[] = [];
  const onOutcome = (channel: string, outcome: string): unknown => outcomes.push(`${channel} ${outcome}`);
  return {
    sender: new AlertSender({ log: (line) => lines.push(line), onOutcome, firstPauseMs: 1, closingMs }),
    lines,
    outcomes,
  };
}

function notice(to: AlertChannel, change: Partial<Notification> = {}): Notification {
  const kind = alertKind("venueSilent");
  const alert = {
    kind,
    subject: "ALPHA",
    detail: "no answer about the account for 61 s",
    sinceNs: 5e9,
    count: 1,
    endedNs: undefined,
  };
  return { atNs: 6e9, state: "firing", alert, to, ...change };
}

test("the log gets a line that names the runbook", async () => {
  const { sender: alerts, lines } = sender();
  alerts.send("alpha", notice({ kind: "log" }));
  alerts.send("alpha", notice({ kind: "log" }, { state: "resolved" }));
  await alerts.close();
  expect(lines).toEqual([
    "critical: venueSilent, alpha, ALPHA: no answer about the account for 61 s. The desk cannot read its account at an exchange, so orders may fill there without its knowledge. See docs/runbooks/venue-silent.md",
    "critical: venueSilent, alpha, ALPHA: is over",
  ]);
});

describe("a webhook", () => {
  test("gets the login of its URL, and is left alone for as long as it asks", async () => {
    const logins: unknown[] = [];
    const server = createServer(({ headers }, response) => {
      logins.push(headers.authorization);
      response.writeHead(429, { "retry-after": "120" }).end();
    });
    servers.push(server);
    await once(server.listen(0, "127.0.0.1"), "listening");
    const url = `http://ann:a%2Fb@127.0.0.1:${(server.address() as AddressInfo).port}`;
    const { sender: alerts } = sender(100);
    alerts.send("alpha", notice({ kind: "webhook", url }));
    await once(server, "request");
    await alerts.close();
    expect(logins).toEqual([`Basic ${btoa("ann:a/b")}`]);
  });

  test("gets JSON, again until it has taken it, and in order", async () => {
    const { to, bodies } = await webhook(500, 429, 204);
    const { sender: alerts, outcomes } = sender();
    alerts.send("alpha", notice(to));
    alerts.send("alpha", notice(to, { state: "resolved" }));
    await alerts.close();
    expect(outcomes).toEqual(["webhook delivered", "webhook delivered"]);
    expect(bodies.map((body) => (JSON.parse(body) as { state: string }).state)).toEqual([
      "firing",
      "firing",
      "firing",
      "resolved",
    ]);
    expect(JSON.parse(bodies[0])).toEqual({
      key: "alpha venueSilent ALPHA",
      toldAt: expect.stringMatching(/^\d{4}-\d\d-\d\dT[\d:.]+Z$/) as string,
      desk: "alpha",
      state: "firing",
      alert: "venueSilent",
      severity: "critical",
      subject: "ALPHA",
      detail: "no answer about the account for 61 s",
      count: 1,
      sinceSeconds: 5,
      atSeconds: 6,
      runbook: "docs/runbooks/venue-silent.md",
    });
  });

  test.each([
    { what: "that refuses the message is not asked again", status: 400, attempts: 1 },
    { what: "that would send it elsewhere is not followed", status: 302, attempts: 1 },
    { what: "that is down is given up after a while", status: 503, attempts: ATTEMPTS_MAX },
  ])("$what", async ({ status, attempts }) => {
    const { to, bodies } = await webhook(status);
    const { sender: alerts, lines, outcomes } = sender();
    alerts.send("alpha", notice(to));
    await alerts.close();
    expect([bodies.length, outcomes]).toEqual([attempts, ["webhook failed"]]);
    expect(lines).toEqual([expect.stringMatching(/^an alert could not be sent to 127\.0\.0\.1:\d+: \{/)]);
  });

  test("that is slow does not pile up messages without end", async () => {
    const { to } = await webhook(200);
    const { sender: alerts, outcomes } = sender(1);
    for (let message = 0; message < MESSAGES_WAITING_MAX + 2; message++) alerts.send("alpha", notice(to));
    expect(outcomes).toEqual(["webhook dropped", "webhook dropped"]);
    await alerts.close();
    // Whatever the end has cut short is accounted for too.
    expect(outcomes).toHaveLength(MESSAGES_WAITING_MAX + 2);
  });
});

describe("a command", () => {
  const program = (script: string, ...args: readonly string[]): AlertChannel => ({
    kind: "command",
    command: [process.execPath, "-e", script, ...args],
  });

  test("gets JSON on its standard input", async () => {
    const folder = mkdtempSync(join(tmpdir(), "tradeswarm-alerts-"));
    folders.push(folder);
    const file = join(folder, "alert.json");
    const { sender: alerts, outcomes } = sender();
    const script = "process.stdin.pipe(require('node:fs').createWriteStream(process.argv[1]))";
    alerts.send("alpha", notice(program(script, file)));
    await alerts.close();
    expect(outcomes).toEqual(["command delivered"]);
    expect(JSON.parse(readFileSync(file, "utf8"))).toMatchObject({ alert: "venueSilent", state: "firing" });
  });

  test("that fails or is missing counts as a failed delivery", async () => {
    const { sender: alerts, outcomes } = sender();
    alerts.send("alpha", notice(program("process.exit(3)")));
    alerts.send("alpha", notice({ kind: "command", command: ["no-such-program-anywhere"] }));
    await alerts.close();
    expect(outcomes.toSorted()).toEqual(["command failed", "command failed"]);
  });
});
