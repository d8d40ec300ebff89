import { createTerminal } from "../shell/terminal.ts";
import { join } from "node:path";
import { UserError } from "../../core/errors.ts";
import { DeskFolder } from "../../live/desk/desk-folder.ts";
import { DESKS } from "../operate/find-desk.ts";
import { findContact } from "../../live/desk/venue-contact.ts";
import { StandIns } from "../../live/rehearsal/stand-ins.ts";
import { STAND_IN_KEYS } from "../../connectors/local.ts";
import { attendDesks } from "./attend-desks.ts";
import { keepTerms } from "./kept-terms.ts";
import { readDeskScenario } from "./live-scenario.ts";
import { settlePlan } from "./settle-terms.ts";
import type { TradeOptions } from "./trade-plan.ts";
import { isScenarioFile } from "./strategy-options.ts";
import { claimFolder } from "../../live/desk/folder-owner.ts";
import { DeskCode } from "../../live/code/desk-code.ts";

export type RehearseOptions = Pick<TradeOptions, "desk" | "port" | "quiet">;

/** `tradeswarm rehearse <scenario>` @returns the exit code */
export async function rehearseCommand(file: string, options: RehearseOptions): Promise<number> {
  if (!(await isScenarioFile([file])))
    throw new UserError(
      `${file}: expected a scenario (YAML) that names this strategy or swarm; docs/live/fix.md has one to copy`,
    );
  const terminal = createTerminal(options);
  const code = DeskCode.ofFiles(file);
  const scenario = await readDeskScenario(file, code);
  if (scenario.desks.length !== 1) throw new UserError(`${file}: expected one desk, found ${scenario.desks.length}`);
  const folder = new DeskFolder(options.desk ?? join(DESKS, `${scenario.desks[0].name}-rehearsal`));
  const contact = findContact(folder);
  if (
    contact !== undefined &&
    !("exchanges" in contact && contact.exchanges.every(({ keys }) => keys === STAND_IN_KEYS))
  )
    throw new UserError(`--desk: ${folder.path} belongs to a desk that is not a rehearsal`);
  const plan = await settlePlan({ scenario, code, desks: [{ spec: scenario.desks[0], folder, account: "live" }] }, {});
  const [{ kept }] = plan.desks;
  claimFolder(folder);
  if (kept !== undefined) keepTerms(folder, kept);
  code.handOver(folder);
  for (const { name, exchange = "", fix } of scenario.venues)
    if (fix !== undefined && exchange.startsWith("binance"))
      terminal.log(`${name}: its stand-in gets orders by WebSocket, not by FIX`);
  // Signals from made-up prices must not reach real desks.
  delete process.env["TRADESWARM_BUS"];
  await using standIns = new StandIns(folder.file(".stand-ins"), (text) => terminal.log(text));
  const args = ["--stand-ins", JSON.stringify(await standIns.start(scenario)), "--results", folder.file("results")];
  const title = `${scenario.name}: a rehearsal with play money`;
  return await attendDesks(plan, options, { file, title, accounts: { kind: "live", args }, hasStandby: true });
}
