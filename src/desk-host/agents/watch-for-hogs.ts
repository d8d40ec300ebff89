import type { Guard } from "../../agents/made-agent.ts";
import type { DeskAgentsDependencies } from "./agents-dependencies.ts";
import { BusyWatch } from "./busy-watch.ts";
import type { sharedTables } from "./flood-watch.ts";
import { FloodWatch } from "./flood-watch.ts";
import { RefusalWatch } from "./refusal-watch.ts";

interface Watched {
  readonly guards: ReadonlyMap<number, Guard>;
  readonly tables: ReturnType<typeof sharedTables>;
  readonly setAside: (agent: number, reason: string) => void;
  readonly wake: (agent: number) => void;
}

/** Sets up the watches for an agent that takes what the others need. */
export function watchForHogs(
  desk: DeskAgentsDependencies,
  { guards, tables, setAside, wake }: Watched,
): FloodWatch | undefined {
  const { options, path, observers, lateness, isJournalBehind, feed, timers } = desk;
  // An agent that is alone beside the house holds up nobody.
  if (options.roster.agents.length <= 2) return undefined;
  const floods = new FloodWatch(tables, setAside);
  observers.addActing(floods);
  const busy = new BusyWatch({
    guards,
    lateness,
    isJournalBehind,
    isDegraded: () => path.risk.desk.references.some(({ isDegraded }) => isDegraded),
    setAside: (agent, reason) => {
      setAside(agent, reason);
      timers.after(0, () => {
        // It may have no further event by which to fail.
        wake(agent);
        feed.ingest.forgetDelays();
      });
    },
  });
  observers.addActing(busy);
  observers.addActing(new RefusalWatch(path.portfolio.listing, setAside));
  return floods;
}
