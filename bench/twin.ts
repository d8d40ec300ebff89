// The figures behind docs/reference/twin-scores.md: node bench/twin.ts amzn.tsd btcusdt.tsd
import { basename } from "node:path";
import { discardingJournal } from "../src/kernel/journal-port.ts";
import { systemClock } from "../src/kernel/system-clock.ts";
import { calibrate } from "../src/lab/twin/calibrate.ts";
import { rounded } from "../src/lab/twin/classes.ts";
import type { Compared, Interval } from "../src/lab/twin/panel/panel-result.ts";
import { twinFindings } from "../src/lab/twin/report/findings.ts";
import { fly } from "../src/runs/flight.ts";
import { parseScenario } from "../src/world/scenario/parse.ts";
import { World } from "../src/world/world.ts";

for (const file of process.argv.slice(2)) {
  const [twin, fitting] = await timed(() => calibrate(file));
  const world = new World(parseScenario(twin.text, file), { journal: discardingJournal, factories: new Map() });
  const [, flying] = await timed(() => fly(world, { clock: systemClock }));
  const [judgement, judging] = await timed(() => twin.judge());
  const { figures, scores, panel, leftOut } = judgement;
  const parts = [
    `## ${basename(file)}`,
    [
      ...twinFindings(judgement).flatMap(({ check, sentence }) => (check === "left out" ? [] : `- ${sentence}`)),
      ...leftOut.map(({ label, reason }) => `- Left out: ${label}, since ${reason}.`),
      `- CPU seconds: ${fitting} for the fit, ${judging} for the report, ${flying} for one of its days.`,
    ].join("\n"),
    table(
      ["figure", "judged half", "twin", "with maker", "fitted half", "default"],
      figures.map((each) => [
        `${each.label}${each.unit === "" || each.unit.startsWith("a ") ? "" : ","} ${each.unit}`,
        ...[each.real, each.twin, each.withMaker ?? null, each.otherHalf, each.default].map((value) => short(value, 3)),
      ]),
    ),
    table(
      ["distance from the judged half", "twin", "fitted half", "default"],
      scores.map(({ label, distances: each }) => [
        label,
        ...[each.twin, each.otherHalf, each.default].map((value) => short(value, 2)),
      ]),
    ),
    table(
      ["rule: real / twin", "fill rate, %", "10 s markout, bp", "profit, bp"],
      (panel?.rules ?? []).map(({ name, fillRate, afterFill, profitBp }) => [
        name,
        [fillRate.real, fillRate.twin].map((rate) => short(rate && 100 * rate.mean, 2)).join(" / "),
        pair(afterFill.find(({ seconds }) => seconds === 10)?.markoutBp),
        pair(profitBp),
      ]),
    ),
  ];
  process.stdout.write(`${parts.join("\n\n")}\n\n`);
}

async function timed<Result>(work: () => Promise<Result>): Promise<[Result, string]> {
  const before = process.cpuUsage();
  const result = await work();
  const { user, system } = process.cpuUsage(before);
  return [result, short((user + system) / 1e6, 2)];
}

function table(head: string[], rows: string[][]): string {
  return [head, head.map(() => "---"), ...rows].map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}

function short(value: number | null, digits: number): string {
  return value === null ? "-" : rounded(value, digits).toLocaleString("en-US");
}

function pair(compared: Compared | undefined): string {
  return [compared?.real, compared?.twin].map((each) => intervalText(each)).join(" / ");
}

function intervalText(found: Interval | null | undefined): string {
  return found ? `${found.mean.toFixed(2)} ± ${(found.high - found.mean).toFixed(2)}` : "-";
}
