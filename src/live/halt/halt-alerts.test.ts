import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";

import { afterEach, beforeEach, expect, test } from "vitest";

import { NS_PER_SECOND } from "../../core/units.ts";
import type { EscalationRule } from "../../desk/monitor/escalation.ts";
import { DEFAULT_ESCALATION } from "../../desk/monitor/escalation.ts";
import { DeskFolder } from "../desk/desk-folder.ts";
import { Heartbeat } from "../desk/heartbeat.ts";
import { readEscalation, writeEscalation } from "./escalation-file.ts";
import { HaltAlerts } from "./halt-alerts.ts";

const [LOG] = DEFAULT_ESCALATION;
const PAGE: EscalationRule = {
  alerts: ["haltedByWatcher"],
  severity: "critical",
  afterNs: 60 * NS_PER_SECOND,
  repeatNs: 100 * NS_PER_SECOND,
  to: { kind: "command", command: ["page", "on-call"] },
};

let folder = new DeskFolder("");
beforeEach(() => (folder = new DeskFolder(mkdtempSync(join(tmpdir(), "tradeswarm-halt-")))));
afterEach(() => rmSync(folder.path, { recursive: true }));

function begin(life: number): void {
  const heartbeat = new Heartbeat(folder, life);
  heartbeat.write("trading");
  heartbeat.close();
}

test("a halt is reported by the desk's alert rules until its next epoch", () => {
  writeEscalation(folder, { desk: "alpha", rules: [LOG, PAGE] });
  begin(1);
  const told: string[] = [];
  let second = 0;
  const alerts = new HaltAlerts(folder, (desk, { state, alert, to }) =>
    told.push(`${second}: ${to.kind} ${state}, ${desk}: ${alert.detail}`),
  );
  for (; second <= 310; second++) {
    if (second === 10) alerts.raise(1, "it hangs", second * NS_PER_SECOND);
    if (second === 200) begin(2);
    // The next epoch may have different rules.
    if (second === 240) writeEscalation(folder, { desk: "alpha", rules: [LOG] });
    if (second === 240) alerts.raise(2, "it is gone", second * NS_PER_SECOND);
    alerts.tick(second * NS_PER_SECOND);
  }
  expect(told).toEqual([
    "10: log firing, alpha: it hangs",
    "70: command firing, alpha: it hangs",
    "170: command repeated, alpha: it hangs",
    "230: log resolved, alpha: it hangs",
    "230: command resolved, alpha: it hangs",
    "240: log firing, alpha: it is gone",
  ]);
});

test("alerts go to the log if the desk's rules are missing or invalid", () => {
  const fallback = { desk: basename(folder.path), rules: DEFAULT_ESCALATION };
  expect(readEscalation(folder)).toEqual(fallback);
  writeFileSync(folder.file("escalation.json"), '{ "desk": "alpha", "rules": [{ "to": "whom" }] }');
  expect(readEscalation(folder)).toEqual(fallback);
});
