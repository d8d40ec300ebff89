import { createTerminal } from "../shell/terminal.ts";
import { join } from "node:path";
import { ExitCode, UserError } from "../../core/errors.ts";
import { DeskFolder, replaceFile } from "../../live/desk/desk-folder.ts";
import { DESKS } from "../operate/find-desk.ts";
import { findContact } from "../../live/desk/venue-contact.ts";
import { RehearsalEnd } from "../../live/rehearsal/rehearsal-end.ts";
import { StandIns } from "../../live/rehearsal/stand-ins.ts";
import { hasPlayMoney } from "../../connectors/local.ts";
import { attendDesks } from "./attend-desks.ts";
import { keepTerms } from "../../live/desk/kept-terms.ts";
import { readDeskScenario } from "./live-scenario.ts";
import { chatsOfDesk, settlePlan } from "./settle-terms.ts";
import type { TradeOptions, TradePlan } from "./trade-plan.ts";
import { isScenarioFile } from "./strategy-options.ts";
import { claimFolder } from "../../live/desk/folder-owner.ts";
import { DeskCode } from "../../live/code/desk-code.ts";
import { checkChats } from "../../live/alerts/chat-services.ts";
import { LIST_NAME } from "../../loading/inputs/swarm-file.ts";
import { commandLine } from "../shell/shell-word.ts";
import { strategyNameOf } from "./strategy-file.ts";

/** `tradeswarm rehearse`, with a scenario, a strategy's file or a swarm. @returns the exit code */
export async function rehearseCommand(files: readonly string[], options: TradeOptions): Promise<number> {
  const terminal = createTerminal(options);
  const asked = (await isScenarioFile(files)) ? await planOfFile(files[0], options) : await planOfMade(files, options);
  const { scenario, code, made } = asked;
  if (made !== undefined && options.printScenario === true) {
    process.stdout.write(made.text);
    return ExitCode.ok;
  }
  const [{ folder }] = asked.desks;
  const contact = findContact(folder);
  if (contact !== undefined && !("exchanges" in contact && contact.exchanges.every((each) => hasPlayMoney(each))))
    throw new UserError(`--desk: ${folder.path} belongs to a desk that is not a rehearsal`);
  const plan = await settlePlan(asked, { cash: made?.cash, isRehearsal: true });
  const [{ kept, spec, warnings }] = plan.desks;
  for (const warning of warnings) process.stderr.write(`warning: ${warning}\n`);
  checkChats(chatsOfDesk(spec));
  claimFolder(folder);
  new RehearsalEnd(folder).forget();
  if (kept !== undefined) keepTerms(folder, kept);
  code.handOver(folder, made?.text);
  if (made !== undefined) {
    replaceFile(made.path, made.text);
    terminal.log(made.lines.join("\n"));
    for (const warning of made.warnings) process.stderr.write(`warning: ${warning}\n`);
  }
  for (const { name, exchange = "", fix } of scenario.venues)
    if (fix !== undefined && exchange.startsWith("binance"))
      terminal.log(`${name}: its stand-in gets orders by WebSocket, not by FIX`);
  // Signals from made-up prices must not reach real desks.
  delete process.env["TRADESWARM_BUS"];
  await using standIns = new StandIns(folder.file(".stand-ins"), (text) => terminal.log(text));
  const args = ["--stand-ins", JSON.stringify(await standIns.start(scenario))];
  const title = [`${scenario.name}: a rehearsal with play money`, ...(made?.lines ?? [])].join("\n");
  const file = made?.path ?? files[0];
  return await attendDesks(plan, options, { file, title, accounts: { kind: "live", args }, hasStandby: true });
}

async function planOfFile(file: string, options: TradeOptions): Promise<TradePlan> {
  const code = DeskCode.ofFiles(file);
  const scenario = await readDeskScenario(file, code);
  if (scenario.desks.length !== 1) throw new UserError(`${file}: expected one desk, found ${scenario.desks.length}`);
  const [spec] = scenario.desks;
  return { scenario, code, desks: [{ spec, folder: new DeskFolder(folderOf(spec.name, options)), account: "live" }] };
}

/** The desk that `live` would make of the same words. */
async function planOfMade(files: readonly string[], options: TradeOptions): Promise<TradePlan> {
  const { planOfStrategy } = await import("./strategy-commands.ts");
  const desk = folderOf(files.length > 1 ? LIST_NAME : strategyNameOf(files[0]), options);
  const { made, ...plan } = await planOfStrategy("live", files, { ...options, desk, isRehearsal: true });
  if (made === undefined) return plan;
  // Its first line must not lead to real accounts.
  const again = `# To continue the same rehearsal from this file: ${commandLine(["rehearse", "FILE", "--desk", desk])}`;
  return { ...plan, made: { ...made, text: made.text.replace(/^#.*/, () => again) } };
}

function folderOf(name: string, { desk }: TradeOptions): string {
  return desk ?? join(DESKS, `${name}-rehearsal`);
}
