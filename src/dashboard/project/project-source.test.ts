import { mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { DashboardClient } from "../../testing/dashboard-client.ts";
import { DashboardServer } from "../dashboard-server.ts";
import { ProjectSource } from "./project-source.ts";

const SWEEP = "runs/50% of #1?/first";

function sweepText(totalReturn: number, madeUp?: string): string {
  return JSON.stringify({ madeUp, runs: 2, best: { parameters: {}, performance: { totalReturn } } });
}

/** A project with one sweep, and a report outside its runs. */
function project(): {
  source: ProjectSource;
  at: (file: string) => string;
  write: (file: string, text: string) => void;
} {
  const root = relative(".", mkdtempSync(join(tmpdir(), "tradeswarm-project-")));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const at = (file: string): string => join(root, file);
  const write = (file: string, text: string): void => {
    mkdirSync(dirname(at(file)), { recursive: true });
    writeFileSync(at(file), text);
  };
  write(`${SWEEP}/sweep.json`, sweepText(0.1, "Made-up prices."));
  write(`${SWEEP}/report.html`, "<body>all variants");
  write(`${SWEEP}/best/report.html`, "<body>the best variant");
  write("private/report.html", "<body>private");
  return { source: new ProjectSource([at("runs")], { runs: at("runs"), host: "127.0.0.1" }), at, write };
}

async function serve(source: ProjectSource): Promise<DashboardClient> {
  const server = await DashboardServer.open(source);
  onTestFinished(() => server.close());
  return new DashboardClient(server.url);
}

test("the list reads a run once, and notices new, changed and deleted runs", async () => {
  const { source, at, write } = project();
  const [first] = await source.list();
  expect(first).toMatchObject({ kind: "sweep", figures: { totalReturn: 0.1 }, isMadeUp: true, opens: "report" });
  write("runs/other/second/sweep.json", sweepText(0.2));
  const [same, second] = await source.list();
  expect(same).toBe(first);
  expect(second).toMatchObject({ isMadeUp: false, opens: null });
  expect(second.problem).toMatch(/^report.html is missing.*repeat the command/);

  write(`${SWEEP}/sweep.json`, sweepText(0.35));
  write("runs/other/second/report.html", "<body>");
  expect(await source.list()).toMatchObject([{ figures: { totalReturn: 0.35 } }, { opens: "report", problem: null }]);
  rmSync(at(dirname(SWEEP)), { recursive: true });
  expect(await source.list()).toMatchObject([{ folder: second.folder }]);
});

test("the list notices a change in the results of a paper run's desk", async () => {
  const { source, write } = project();
  for (const profit of ["1", "22"]) {
    write("runs/paper/1/desks/dip/summary.json", JSON.stringify({ name: "dip", profit, asset: "USD", hasEnded: true }));
    expect((await source.list())[1].detail).toBe(`dip: ${profit}.00 USD`);
  }
});

test("a report's relative links work, and reach nothing but the reports within its run", async () => {
  const { source, at } = project();
  const client = await serve(source);
  const report = await client.request(`/report?${new URLSearchParams({ run: at(SWEEP) }).toString()}`);
  const follow = (link: string): Promise<Response> => client.request(new URL(link, report.url).href);
  const best = await follow("best/report.html");
  expect(await best.text()).toMatch(/All runs.*the best variant/);
  expect(best.headers.get("content-security-policy")).toMatch(/^sandbox allow-scripts;/);

  symlinkSync(join(process.cwd(), at("private")), at(`${SWEEP}/linked`));
  for (const [link, reason] of [
    ["sweep.json", "expected the address of a report.html"],
    ["../report.html", "expected the address of a report.html"],
    ["..%2F..%2F..%2Fprivate%2Freport.html", "expected the address of a report.html"],
    ["%ff/report.html", "percent-encoded"],
    ["linked/report.html", "leads out of its run"],
    [`../run=${encodeURIComponent(at("private"))}/report.html`, "expected a run below"],
    ["../run=/report.html", "expected a run below"],
  ]) {
    const refused = await follow(link);
    expect([refused.status, await refused.text()]).toEqual([400, expect.stringContaining(reason)]);
  }
});

test("a browser gets a page that names a missing report and the next step", async () => {
  const { source, at } = project();
  const client = await serve(source);
  renameSync(at(SWEEP), at("runs/<b>"));
  const { url } = await client.request(`/report?run=${at("runs/<b>")}`);
  const headers = { ...client.credentials, accept: "text/html" };
  const missing = await fetch(url.replace("report.html", "gone/report.html"), { headers });
  expect([missing.status, missing.headers.get("content-type")]).toEqual([404, "text/html; charset=utf-8"]);
  expect(await missing.text()).toMatch(/runs\/&lt;b&gt;\/gone\/report.html is missing.*repeat the command/);
});
