// Serves a run's report, and those below it, at addresses under which their relative links work.
import { globSync } from "node:fs";
import { realpath } from "node:fs/promises";
import type { ServerResponse } from "node:http";
import { basename, join, sep } from "node:path";
import { UserError } from "../core/errors.ts";
import { regularFile } from "../results/kinds/run-files.ts";
import { boundedFile, BytesMax } from "../store/bounded-read.ts";
import { sendError, sendHtml } from "./files.ts";

const REPORT = "report.html";
/** The run's folder is one encoded segment, which is empty for the server's own run. */
const ADDRESS = /^\/report\/run=([^/]*)\/(.*)$/;

/** A sandboxed frame sends no cookie, so the page around it follows the report's links. */
const LINK_SCRIPT = `<script>
if (parent !== window) addEventListener("click", (event) => {
  const link = event.target.closest("a[href]");
  if (link === null) return;
  event.preventDefault();
  parent.postMessage(link.href, location.origin);
});
</script>`;
const LINK_TO_LIST = `<nav style="margin-bottom: 8px"><a href="/" style="color: inherit">All runs</a></nav>`;

export interface ReportedRuns {
  /** @param run null for the server's own @throws {UserError} if the server does not show that run */
  folderOf(run: string | null): string;
  /** Whether the server's page is the list of all runs. */
  readonly isList: boolean;
}

export function isReportAddress({ pathname }: URL): boolean {
  return pathname === "/report" || pathname.startsWith("/report/");
}

/** @throws {UserError} if the address is not that of a report within one of the runs */
export async function sendReport(response: ServerResponse, url: URL, runs: ReportedRuns): Promise<void> {
  if (url.pathname === "/report") {
    response.writeHead(303, { location: addressOf(url.searchParams, runs) }).end();
    return;
  }
  const [, run = "", file = ""] = ADDRESS.exec(url.pathname)?.map(decoded) ?? [];
  if (basename(file) !== REPORT || file.split(/[/\\]/).includes(".."))
    throw new UserError(`expected the address of a ${REPORT} within a run, found ${url.pathname}`);
  const folder = runs.folderOf(run || null);
  const path = await realpath(join(folder, file)).catch(() => undefined);
  if (path === undefined) return sendError(response, 404, missingReportText(join(folder, file)));
  if (!path.startsWith((await realpath(folder)) + sep))
    throw new UserError(`${join(folder, file)} is a link that leads out of its run: open that file itself`);
  const page = boundedFile(regularFile(path), BytesMax.state).toString();
  sendHtml(response, page.replace("<body>", `<body>${runs.isList ? LINK_TO_LIST : LINK_SCRIPT}`));
}

export function missingReportText(path: string): string {
  return `${path} is missing. If the run is still going, wait for its end. Otherwise repeat the command that made it.`;
}

/** The address of a desk's report, if it has one, and otherwise of the run's. */
function addressOf(query: URLSearchParams, runs: ReportedRuns): string {
  const run = query.get("run");
  const file = fileOfDesk(runs.folderOf(run), { desk: query.get("desk"), name: REPORT });
  return `/report/run=${[run ?? "", ...file.split(sep)].map(encodeURIComponent).join("/")}`;
}

/** @returns the path, within the run, of the desk's own file if there is one, and otherwise of the run's */
export function fileOfDesk(folder: string, { desk, name }: { desk: string | null; name: string }): string {
  const ofDesk = join("desks", desk ?? "", name);
  return globSync(`desks/*/${name}`, { cwd: folder }).includes(ofDesk) ? ofDesk : name;
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    throw new UserError(`expected an address in percent-encoded UTF-8, found ${text}`);
  }
}
