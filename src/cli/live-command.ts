import { join, resolve } from "node:path";
import { ExitCode, UserError } from "../core/errors.ts";
import type { Nanos } from "../core/units.ts";
import { summarizeDesk } from "../runs/summary/desk-summary.ts";
import { deskSection } from "../runs/report/desk-section.ts";
import { loadFiles } from "../runs/inputs/load-files.ts";
import { readScenario } from "../runs/inputs/read-scenario.ts";
import { attendDesk } from "../server/desk/attend-desk.ts";
import { DeskFolder } from "../server/desk/desk-folder.ts";
import { DeskProcess } from "../server/desk/desk-process.ts";
import { writeContact } from "../server/desk/venue-contact.ts";
import { DeskWatch } from "../server/desk-watch.ts";
import { writeEscalation } from "../server/halt/escalation-file.ts";
import type { MetricsAddress } from "../server/metrics/metrics-server.ts";
import type { Address } from "../server/session/open-session.ts";
import { escalationOf } from "../world/desk/monitor-policy.ts";
import { sectionText } from "./summary-text.ts";
import { DESKS } from "./find-desk.ts";
import { onInterrupt } from "./interrupt.ts";
import { createTerminal } from "./terminal.ts";

export interface LiveCommandOptions {
  readonly venue: Address;
  readonly start?: Nanos | undefined;
  readonly confirm?: string | undefined;
  readonly desk?: string | undefined;
  readonly standby?: boolean | undefined;
  readonly metrics?: MetricsAddress | undefined;
  readonly json?: boolean | undefined;
  readonly quiet?: boolean | undefined;
}

/** `tradeswarm live <scenario>` @returns the exit code */
export async function liveCommand(file: string, options: LiveCommandOptions): Promise<number> {
  const terminal = createTerminal({ quiet: options.quiet });
  const scenario = readScenario(file, undefined, options.start);
  const names = scenario.desks.map(({ name }) => name);
  if (names.length === 0) throw new UserError(`${file} has no desk, so nobody would trade`);
  const spec = scenario.desks.find(({ name }) => name === options.confirm);
  if (spec === undefined) {
    const found = options.confirm === undefined ? "nothing" : `--confirm=${options.confirm}`;
    throw new UserError(
      `this trades on an account at a venue: confirm it with ${names.map((each) => `--confirm=${each}`).join(" or ")}, found ${found}`,
    );
  }
  const { name, monitor } = spec;
  const key = process.env["TRADESWARM_KEY"];
  if (key === undefined)
    throw new UserError(
      `the venue's key of ${name} is expected in the environment, as TRADESWARM_KEY: tradeswarm serve shows it`,
    );
  const { factories, services } = await loadFiles({ ...scenario, recorded: undefined }, resolve(file), undefined);
  const folder = new DeskFolder(options.desk ?? join(DESKS, name));
  folder.create();
  const { venue: address } = options;
  const venues = scenario.venues.map((venue) => ({
    name: venue.name,
    symbols: venue.instruments.map(({ symbol }) => symbol),
  }));
  writeContact(folder, { desk: name, key, address, venues });
  writeEscalation(folder, { desk: name, rules: escalationOf(monitor) });
  const interrupt = onInterrupt();
  const log = (text: string): void => terminal.log(text);
  let watch: DeskWatch | undefined;
  try {
    const desk = await DeskProcess.start(
      {
        scenario,
        name,
        factories,
        services,
        address,
        key,
        journal: folder.journal,
        role: options.standby === true ? "standby" : "leader",
        log,
      },
      interrupt.signal,
    );
    if (desk === undefined) return ExitCode.interrupted;
    watch = await DeskWatch.open({
      desks: [desk.standalone.desk],
      nowNs: () => desk.nowNs,
      metrics: options.metrics,
      log,
      // A desk that takes over from one that hangs finds its port taken, and trades nevertheless.
      onNoMetrics: (problem) => log(`${problem}; the desk trades without`),
    });
    if (watch.url !== undefined) log(`metrics at ${watch.url}`);
    const end = await attendDesk(desk, { folder, signal: interrupt.signal, log });
    const summary = summarizeDesk(desk.standalone.desk);
    if (options.json === true) terminal.outJson(summary);
    else terminal.out(sectionText(deskSection(summary)));
    return end === "stopped" ? ExitCode.interrupted : ExitCode.ok;
  } finally {
    await watch?.close();
    interrupt.release();
  }
}
