// The process that serves a desk's dashboard. It ends when the desk does.
import { once } from "node:events";
import { createReadStream } from "node:fs";
import { writeFile } from "node:fs/promises";
import { errorText } from "../../core/errors.ts";
import { boundedText, BytesMax } from "../../store/bounded-read.ts";
import { DeskFolder } from "../../live/desk/desk-folder.ts";
import type { DashboardAddress } from "../dashboard-server.ts";
import { DashboardServer } from "../dashboard-server.ts";
import { type ChartAnswer, type ChartQuestion, DeskCharts } from "./desk-charts.ts";
import { type DeskMessage, DeskSource } from "./desk-source.ts";
import type { DeskResultsPlace } from "./earlier-starts.ts";
import { avoidCompilerFault } from "../../loading/compiler-fault.ts";

avoidCompilerFault();

export interface DeskDashboardOptions {
  readonly folder: string;
  readonly results?: DeskResultsPlace | undefined;
  readonly address: DashboardAddress | undefined;
}

/** The server's process asks for the next update or for a chart, or has a line for the log. */
export type ServerMessage = { readonly after: number | undefined } | ChartQuestion | { readonly log: string };

const options = JSON.parse(process.argv[2]) as DeskDashboardOptions;
const folder = new DeskFolder(options.folder);
const send = (message: ServerMessage): void => void process.send?.(message, () => undefined);
const gone = once(process, "disconnect");

// Ctrl-C reaches the whole process group, but the desk still has orders to cancel.
process.on("SIGINT", () => undefined);
process.once("message", (snapshot: DeskMessage) => {
  serve(snapshot).catch((error: unknown) => {
    process.send?.({ log: `${errorText(error)}; the desk trades without` }, () => process.exit());
  });
});
send({ after: undefined });

async function serve(snapshot: DeskMessage): Promise<void> {
  const source = new DeskSource(folder, snapshot, (after) => send({ after }));
  source.charts = new DeskCharts(send);
  process.on("message", (message: DeskMessage | ChartAnswer) =>
    "update" in message ? source.receive(message) : source.charts?.receive(message),
  );
  if (options.results !== undefined) await source.recall(options.results);
  const { host, port } = options.address ?? { host: "127.0.0.1", port: 0 };
  const open = (at: number): Promise<DashboardServer> => DashboardServer.open(source, { host, port: at }, folder.path);
  // A restarted desk takes its last port if it can, so that an open page finds it.
  const file = folder.file("dashboard-port");
  const server = await boundedText(createReadStream(file), BytesMax.note, file)
    .then((last) => open(port || Number(last)))
    .catch(() => open(port));
  send({ log: server.url });
  await writeFile(file, new URL(server.url).port).catch(() => undefined);
  await gone;
  await server.close();
}
