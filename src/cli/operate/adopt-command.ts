import { basename, resolve } from "node:path";
import { withConsole } from "../../backtest/host/agent-console.ts";
import type { ExchangeSpec } from "../../connectors/connector.ts";
import { ExitCode, UserError } from "../../core/errors.ts";
import { printable } from "../../core/printable.ts";
import { type CodeRecord, findCode, writeCode } from "../../live/code/code-record.ts";
import { DeskCode } from "../../live/code/desk-code.ts";
import { changedFiles, findAgent } from "../../live/code/kept-agents.ts";
import type { DeskFolder } from "../../live/desk/desk-folder.ts";
import { findContact } from "../../live/desk/venue-contact.ts";
import { openAnyExchange } from "../../live/exchange-link/open-any-exchange.ts";
import { pinCode } from "../../runs/code/kept-code.ts";
import { loadFreshAgent } from "../../runs/inputs/agent-modules.ts";
import { loadFiles } from "../../runs/inputs/load-files.ts";
import { isPythonFile } from "../../runs/python/python-modules.ts";
import { exchangesOf } from "../../world/scenario/exchange-venues.ts";
import { createTerminal } from "../shell/terminal.ts";
import { readDeskScenario } from "../trade/live-scenario.ts";
import { keyWarnings, takeFiles } from "../trade/start-code.ts";
import { isScenarioFile, isStrategyFile } from "../trade/strategy-options.ts";
import { findDesk } from "./find-desk.ts";
import { isSwarmFile } from "../../runs/inputs/swarm-file.ts";

/** `tradeswarm adopt <file>`. It loads the very copy that it leaves, so a half-saved file is refused. @returns the exit code */
export async function adoptCommand(file: string, options: { readonly desk?: string | undefined }): Promise<number> {
  const folder = findDesk(options.desk);
  const kept = findCode(folder, "live") ?? findCode(folder, "paper");
  const code = DeskCode.ofFiles(file);
  const isOfList = (kept?.agents.length ?? 0) > 1 && isStrategyFile(kept?.file ?? "");
  const check = !isOfList && (await isScenarioFile([file])) ? checkScenario : checkStrategy;
  await withConsole("stderr", () => check(code, folder, kept)).finally(() => pinCode(undefined));
  writeCode(folder, "adopted", code.record);
  for (const warning of keyWarnings(code)) process.stderr.write(`warning: ${warning}\n`);
  const changed = [...changedTexts(kept, code.record), ...changedFiles(kept?.agents ?? [], code.agents)];
  const what = changed.length === 0 ? "nothing has changed" : `changed: ${changed.join(", ")}`;
  createTerminal({}).out(printable(`${file} is adopted (${what}). Restart the desk's command or service to trade it.`));
  return ExitCode.ok;
}

async function checkStrategy(code: DeskCode, folder: DeskFolder, kept: CodeRecord | undefined): Promise<void> {
  const { file } = code;
  if (kept !== undefined && findAgent(kept.agents, kept.file) === undefined)
    throw new UserError(`${folder.path} was started with a scenario: expected ${kept.file}, found ${file}`);
  if (kept !== undefined && findAgent(kept.agents, file) === undefined)
    throw new UserError(`${folder.path} trades another strategy: expected ${kept.file}, found ${file}`);
  // One member stands for its whole swarm, so that the next start finds all of them confirmed.
  if (kept === undefined || kept.agents.length === 1) takeFiles(code, [file]);
  else if (isSwarmFile(kept.file)) takeFiles(code, [kept.file]);
  else
    takeFiles(
      code,
      kept.agents.map(({ name }) => name),
    );
  const contact = findContact(folder);
  const exchanges = contact !== undefined && "exchanges" in contact ? contact.exchanges : [];
  const brokerFiles = exchanges.flatMap(({ brokerFile }) => brokerFile ?? []);
  code.takeAgents(brokerFiles);
  code.pin(folder);
  await checkBrokers(exchanges);
  for (const { name } of code.agents.filter(
    (agent) => isStrategyFile(agent.name) && !brokerFiles.includes(agent.name),
  )) {
    await loadFreshAgent(name);
    if (isPythonFile(name)) (await import("../../runs/python/python-agent.ts")).checkPythonFile(name);
  }
}

async function checkScenario(code: DeskCode, folder: DeskFolder, kept: CodeRecord | undefined): Promise<void> {
  const scenario = await readDeskScenario(code.file, code);
  if (kept?.desk !== undefined && scenario.desks.every(({ name }) => name !== kept.desk))
    throw new UserError(`${code.file} has no desk ${kept.desk}, which trades from ${folder.path}`);
  code.pin(folder);
  await checkBrokers(exchangesOf(scenario));
  await loadFiles({ ...scenario, recorded: undefined }, resolve(code.file), undefined);
}

/** Opens the user's own brokers from the pinned copy. */
async function checkBrokers(exchanges: readonly ExchangeSpec[]): Promise<void> {
  for (const spec of exchanges.filter(({ brokerFile }) => brokerFile !== undefined))
    await openAnyExchange({ ...spec, brokerCopies: undefined });
}

function changedTexts(before: CodeRecord | undefined, { file, texts }: CodeRecord): string[] {
  const earlier = new Map(before?.texts.map(({ name, text }) => [name, text]));
  return texts.filter(({ name, text }) => earlier.get(name) !== text).map(({ name }) => name || basename(file));
}
