import { existsSync } from "node:fs";
import { relative, resolve } from "node:path";
import { PAPER_RUN_FILE, stateKind } from "../../results/kinds/run-files.ts";
import { RunDirectory } from "../../runs/run-directory.ts";
import { putAside } from "../../store/put-aside.ts";
import { groupsOf } from "../../world/scenario/groups.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import type { DeskFolder } from "../desk/desk-folder.ts";
import { readText, replaceFile } from "../desk/desk-folder.ts";

/** What in a scenario only a simulated market can do; undefined if paper accounts at its exchanges will serve. */
export function needOfSimulation(scenario: Scenario): string | undefined {
  const { venues, network, desks, peers, ledger, surveillance } = scenario;
  const outsider = groupsOf(scenario).find(({ spec }) => spec.desk === undefined);
  if (outsider !== undefined) return `${outsider.spec.name} is on no desk`;
  for (const { name, exchange, wallet, rules, instruments, fees, computeDelay } of venues) {
    if (exchange === undefined || wallet !== undefined) return `${name} names no exchange with an order book`;
    const hasRules = [rules, ...instruments.map((each) => each.rules)].some((each) =>
      Object.keys(each).some((rule) => rule !== "killSwitch"),
    );
    if (hasRules || computeDelay > 0 || fees.tiers.length > 0 || Number(fees.minimum) > 0)
      return `${name} has rules of its own`;
  }
  if (network.kind !== "constant" || network.delay > 0) return "the scenario has a network";
  if (peers !== undefined && desks.length > 1) return "its desks are peers";
  return (ledger ?? surveillance) === undefined ? undefined : "the scenario has a ledger or surveillance";
}

/** Puts a desk's paper account aside, with its journal and kills. @returns where to */
export function retirePaperAccount(folder: DeskFolder): string | undefined {
  return putAside(folder.path, ["journal.db*", "paper-*", "{kill,venues,heartbeat}.json"]);
}

/** The folder of the run that a paper desk writes, if that still exists. */
export function paperRunOf(folder: DeskFolder): string | undefined {
  const named = readText(folder.file(PAPER_RUN_FILE));
  const path = named === undefined ? undefined : resolve(folder.path, named.trim());
  return path !== undefined && existsSync(path) ? path : undefined;
}

/** The folder of the run that these desks have written so far, or a new one. `latest` points to it. */
export function paperRun(
  folders: readonly DeskFolder[],
  { runs, name }: Readonly<Record<"runs" | "name", string>>,
): string {
  const earlier = folders.flatMap((folder) => paperRunOf(folder) ?? []).at(0);
  const { path } =
    earlier === undefined ? RunDirectory.create(runs, name, new Date()) : RunDirectory.resume(runs, earlier);
  stateKind(path, "paper");
  for (const folder of folders) {
    folder.create();
    replaceFile(folder.file(PAPER_RUN_FILE), `${relative(folder.path, path)}\n`);
  }
  return path;
}
