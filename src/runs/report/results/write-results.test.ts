import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

import { RunsFolder } from "../../../testing/recorded-run.ts";
import { dailyRecord, fillsFor } from "../../../testing/track-records.ts";
import type { TrackRecord } from "../../performance/track-record.ts";
import { resultsText } from "./results-text.ts";
import { writeResults } from "./write-results.ts";

function written(record: TrackRecord): Record<"text" | "page" | "trades" | "equity", string> {
  using folder = new RunsFolder();
  const text = resultsText(writeResults(folder.path, record));
  const [page, trades, equity] = ["report.html", "trades.csv", "equity.csv"].map((file) =>
    readFileSync(join(folder.path, file), "utf8"),
  );
  return { text, page, trades, equity };
}

test("the CSV files hold the closed trades and the equity from the start", () => {
  const { trades, equity } = written(dailyRecord([100, 90.1], fillsFor([-9.9])));
  expect(trades.split("\n")[1]).toBe(
    "2020-01-01T00:00:00Z,2020-01-02T00:00:00Z,ann,ACME,long,1,2000,1990.1,0,0,-9.9,,order",
  );
  expect(equity).toBe(
    "time,equity,drawdown,price\n2020-01-01T00:00:00Z,100,0,100\n2020-01-02T00:00:00Z,90.1,-0.099,90.1\n",
  );
});

test("profit that no trade explains gets a row of its own", () => {
  expect(written(dailyRecord([100, 107], fillsFor([5]))).page).toMatch(/other costs\)(<\/td><td>)+\+2\.00/);
});

test.each([[[100]], [[0, 0]], [[100, 100, 100]], [[100, 60, -20]], [[1e-6, 1e30, 1e20]]])(
  "the equity %j prints no NaN",
  (values) => {
    const files = written(
      dailyRecord(
        values,
        [],
        values.map(() => NaN),
      ),
    );
    expect(Object.values(files).join("")).not.toMatch(/NaN|Infinity|null/);
  },
);

test("names stay text in the page, the CSV and a summary of 80 by 24", () => {
  const name = `=<img>,"\u001B[2J${"x".repeat(90)}`;
  const fills = fillsFor([5]).map((fill) => ({ ...fill, agent: name, instrument: name }));
  const findings = Array.from({ length: 30 }, () => ({ check: name, severity: "note" as const, sentence: name }));
  const texts = { name, instrument: name, currency: name, stamps: [name], parameters: { name }, findings };
  const { text, page, trades } = written({ ...dailyRecord([100, 105], fills), ...texts });
  expect(page).not.toContain("<img");
  expect(trades).toContain(`,"'=<img>,""`);
  expect(text).toMatch(/^(\P{Cc}{0,80}\n){1,21}$/u);
  expect(text).toMatch(/\d+ more findings/);
});
