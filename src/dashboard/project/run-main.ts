import { errorText } from "../../core/errors.ts";
import type { DashboardAddress } from "../dashboard-server.ts";
import { DashboardServer } from "../dashboard-server.ts";
import { openRun } from "../open-run.ts";
import type { ArchiveOptions } from "../run-archive.ts";
import { avoidCompilerFault } from "../../loading/compiler-fault.ts";

avoidCompilerFault();

// The process that serves one run of the list. It ends when the list's process lets go of it.

export type RunAnswer = { readonly url: string } | { readonly error: string };
export type RunRequest = ArchiveOptions & Pick<DashboardAddress, "host">;

const { host, ...options } = JSON.parse(process.argv[2]) as RunRequest;
const answer = (message: RunAnswer): void => void process.send?.(message);

process.on("disconnect", () => process.exit());
try {
  const { source } = await openRun(options, new AbortController().signal);
  answer({ url: (await DashboardServer.open(source, { host, port: 0 }, options.runs)).url });
} catch (error) {
  answer({ error: errorText(error) });
}
