import { readSingleRun } from "../../runs/inputs/read-scenario.ts";
import { createTerminal } from "../shell/terminal.ts";
import { withDesks } from "../../runs/inputs/bar-desks.ts";
import { join } from "node:path";
import { UserError } from "../../core/errors.ts";
import { DeskFolder } from "../../live/desk/desk-folder.ts";
import { DESKS } from "../operate/find-desk.ts";
import { findContact } from "../../live/desk/venue-contact.ts";
import { StandIns } from "../../live/rehearsal/stand-ins.ts";
import { STAND_IN_KEYS } from "../../connectors/local.ts";
import { attendDesks } from "./paper-command.ts";
import type { PaperCommandOptions } from "./paper-command.ts";
import { isStrategyFile } from "./strategy-options.ts";
import { claimFolder } from "../../live/desk/folder-owner.ts";

export type RehearseOptions = Pick<PaperCommandOptions, "desk" | "port" | "quiet">;

/** `tradeswarm rehearse <scenario>` @returns the exit code */
export async function rehearseCommand(file: string, options: RehearseOptions): Promise<number> {
  if (isStrategyFile(file))
    throw new UserError(
      `${file}: expected a scenario (YAML) that names this strategy; docs/live/fix.md has one to copy`,
    );
  const terminal = createTerminal(options);
  const scenario = await withDesks(readSingleRun(file, undefined, undefined, { isOpenEnded: true }), file);
  if (scenario.desks.length !== 1) throw new UserError(`${file}: expected one desk, found ${scenario.desks.length}`);
  const folder = new DeskFolder(options.desk ?? join(DESKS, `${scenario.desks[0].name}-rehearsal`));
  const contact = findContact(folder);
  if (
    contact !== undefined &&
    !("exchanges" in contact && contact.exchanges.every(({ keys }) => keys === STAND_IN_KEYS))
  )
    throw new UserError(`--desk: ${folder.path} belongs to a desk that is not a rehearsal`);
  claimFolder(folder);
  for (const { name, exchange = "", fix } of scenario.venues)
    if (fix !== undefined && exchange.startsWith("binance"))
      terminal.log(`${name}: its stand-in gets orders by WebSocket, not by FIX`);
  // Signals from made-up prices must not reach real desks.
  delete process.env["TRADESWARM_BUS"];
  await using standIns = new StandIns(folder.file(".stand-ins"), (text) => terminal.log(text));
  const liveArgs = ["--stand-ins", JSON.stringify(await standIns.start(scenario))];
  const [title, accountsRun] = [`${scenario.name}: a rehearsal with play money`, folder.file("results")];
  return await attendDesks(
    scenario,
    { ...options, runs: accountsRun, desk: folder.path },
    { file, title, accountsRun, liveArgs, hasStandby: true },
  );
}
