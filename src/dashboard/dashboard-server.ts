import { once } from "node:events";
import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { errorText, UserError } from "../core/errors.ts";
import { beginServing } from "../core/phase.ts";
import type { RunStatus } from "../runs/dashboard/state.ts";
import { Access, secretIn } from "./access.ts";
import { Commands } from "./commands.ts";
import { PAGE_POLICY, REPORT_POLICY, sendAsset, sendError, sendFile, sendJson } from "./files.ts";
import { END } from "./playback/playback.ts";
import { fileOfDesk, isReportAddress, sendReport } from "./reports.ts";
import type { RunArchive } from "./run-archive.ts";
import type { Seek } from "./seeker.ts";
import type { DashboardSource, ProjectRuns } from "./source.ts";
import { differencesOf, returnsOf } from "./stored-comparison.ts";
import type { Detail } from "./update-stream.ts";
import { UpdateStream } from "./update-stream.ts";
import { tradesFor } from "./trades/trade-routes.ts";

// An import would also load the WebSocket client, which a short run would notice.
const { createServer } = process.getBuiltinModule("node:http");

const SMOOTH_TICK_MS = 15;
/** For a run that is paused, is over or goes as fast as it can. Even a tick that sends nothing slows that down. */
const SLOW_TICK_MS = 200;
/** Slow ticks between two updates. */
const UPDATE_TICKS = 5;
/** Slow ticks between two full updates of a fast run, each of which can be a megabyte. */
const FULL_TICKS = 10 * UPDATE_TICKS;
/** A faster run is likely to need the whole core. */
const SMOOTH_PACE_MAX = 100;
const COMMAND_BYTES_MAX = 16_384;
const REQUEST_MS_MAX = 10_000;
const CONNECTIONS_MAX = 128;
const CLOSE_MS_MAX = 500;

export interface DashboardAddress {
  readonly host: string;
  /** 0 for any free port. */
  readonly port: number;
}

/** Serves the dashboard's page and the routes of `runs/dashboard/protocol.ts`. */
export class DashboardServer {
  readonly #server: Server;
  readonly #source: DashboardSource;
  readonly #access: Access;
  readonly #commands: Commands;
  readonly #stream: UpdateStream;
  #timer: NodeJS.Timeout | undefined;
  #isTickFar = false;
  #ticks = 0;
  #phase: RunStatus["phase"] | undefined;
  #load = { atMs: performance.now(), events: 0, eventsPerSecond: 0, memoryBytes: process.memoryUsage.rss() };

  private constructor(server: Server, source: DashboardSource, home: string | undefined) {
    this.#server = server;
    this.#source = source;
    this.#access = new Access(server.address() as AddressInfo, secretIn(home));
    this.#commands = new Commands(source);
    this.#stream = new UpdateStream(source);
    this.#tickIn(SMOOTH_TICK_MS);
    server.on("request", (request, response) => {
      this.#answer(request, response).catch((error: unknown) =>
        sendError(response, error instanceof UserError ? 400 : 500, errorText(error)),
      );
    });
  }

  /**
   * @param home the folder that keeps the secret behind the token, so that an open page outlasts a restart
   * @throws {UserError} if the address is not available
   */
  static async open(
    source: DashboardSource,
    { host, port }: DashboardAddress = { host: "127.0.0.1", port: 0 },
    home?: string,
  ): Promise<DashboardServer> {
    beginServing();
    const server = createServer({ requestTimeout: REQUEST_MS_MAX });
    server.maxConnections = CONNECTIONS_MAX;
    try {
      await once(server.listen(port, host), "listening");
    } catch (error) {
      throw new UserError(`the dashboard cannot be served at ${host}:${port}: ${errorText(error)}`);
    }
    return new DashboardServer(server, source, home);
  }

  get url(): string {
    return this.#access.url;
  }

  /** Sends a last update, and gives clients a moment to read it. */
  async close(): Promise<void> {
    await this.#commands.finishKills();
    clearTimeout(this.#timer);
    this.#isTickFar = false;
    this.#publish();
    this.#stream.end();
    this.#source.archive?.close();
    const cutOff = setTimeout(() => this.#server.closeAllConnections(), CLOSE_MS_MAX);
    await once(this.#server.close(), "close");
    clearTimeout(cutOff);
  }

  get #status(): RunStatus {
    const { status } = this.#source;
    const { latest: commands, problem } = this.#commands;
    const { eventsPerSecond, memoryBytes } = this.#load;
    return {
      ...status,
      problems: status.problems.concat(problem ?? []),
      sentMs: Date.now(),
      eventsPerSecond,
      memoryBytes,
      commands,
    };
  }

  get #archive(): RunArchive {
    const { archive, status } = this.#source;
    if (archive === undefined || !status.can.includes("seek")) throw new UserError("this run cannot be replayed");
    return archive;
  }

  get #project(): ProjectRuns {
    const { project } = this.#source;
    if (project === undefined)
      throw new UserError("this server shows one run: for all, start tradeswarm dashboard without one");
    return project;
  }

  /** @param run null for the server's own @throws {UserError} unless it is that, a listed run or one to compare with */
  #folderOf(run: string | null): string {
    const { project, status } = this.#source;
    if (project !== undefined) return project.listed(run);
    return run === null || run === status.folder ? status.folder : this.#archive.other(run);
  }

  #tickIn(ms: number): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#tick(), ms);
    this.#isTickFar = ms > SMOOTH_TICK_MS;
  }

  #tick(): void {
    const { events, status } = this.#source;
    const atMs = performance.now();
    const seconds = (atMs - this.#load.atMs) / 1_000;
    if (seconds >= 1) {
      const eventsPerSecond = Math.round((events - this.#load.events) / seconds);
      this.#load = {
        atMs,
        events,
        eventsPerSecond,
        memoryBytes: this.#source.memoryBytes ?? process.memoryUsage.rss(),
      };
    }
    const isSmooth = status.phase === "running" && (status.pace ?? Infinity) <= SMOOTH_PACE_MAX;
    this.#tickIn(isSmooth ? SMOOTH_TICK_MS : SLOW_TICK_MS);
    const ticks = this.#ticks++;
    if (ticks % FULL_TICKS === 0 || isSmooth || status.phase !== this.#phase) this.#publish();
    else if (ticks % UPDATE_TICKS === 0) this.#publish(status.phase === "running" ? "brief" : "full");
    this.#phase = status.phase;
  }

  /** A failure here must not take down a desk that is trading. */
  #publish(detail?: Detail): void {
    try {
      this.#commands.settle();
      this.#stream.publish(this.#status, detail);
    } catch (error) {
      process.emitWarning(`the dashboard cannot be updated: ${errorText(error)}`);
      this.#stream.end();
    }
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const url = new URL(`http://dashboard${request.url}`);
    response.setHeader("content-security-policy", isReportAddress(url) ? REPORT_POLICY : PAGE_POLICY);
    response.setHeader("x-content-type-options", "nosniff");
    response.setHeader("referrer-policy", "same-origin");
    response.setHeader("cache-control", "no-store");
    if (url.pathname === "/" && this.#access.isToken(url.searchParams.get("token"))) {
      response.writeHead(303, { location: "/", "set-cookie": `${this.#access.cookie}; HttpOnly; SameSite=Lax` }).end();
      return;
    }
    const refusal = this.#access.refusal(request);
    if (refusal !== undefined) sendError(response, 403, refusal);
    else if (request.method === "GET") await this.#get(url, request, response);
    else if (request.method === "POST" && url.pathname === "/api/open")
      sendJson(response, JSON.stringify({ url: await this.#project.open(url.searchParams.get("run")) }));
    else if (request.method === "POST" && url.pathname === "/api/commands") {
      const length = request.headers["content-length"] ?? "none";
      if (!(Number(length) <= COMMAND_BYTES_MAX))
        throw new UserError(`Content-Length: expected at most ${COMMAND_BYTES_MAX}, found ${length}`);
      sendJson(response, JSON.stringify(this.#commands.submit(await text(request))));
      // The next tick publishes the outcome.
      this.#ticks = 0;
      if (this.#isTickFar) this.#tickIn(SMOOTH_TICK_MS);
    } else sendError(response, 405, `expected GET, or POST to /api/commands; found ${request.method}`);
  }

  async #get(url: URL, request: IncomingMessage, response: ServerResponse): Promise<void> {
    const run = url.searchParams.get("run");
    if (isReportAddress(url)) {
      const isList = this.#source.project !== undefined;
      return sendReport(response, url, { folderOf: (each) => this.#folderOf(each), isList });
    }
    const [event = Infinity, timeNs = Infinity, after] = ["event", "timeNs", "after"].map((name) =>
      numberIn(url, name),
    );
    switch (url.pathname) {
      case "/api/stream":
        response.writeHead(200, { "content-type": "text/event-stream", connection: "close" });
        this.#stream.add(response, String(request.headers["last-event-id"]));
        return this.#publish();
      case "/api/moment":
        return sendJson(response, await this.#replayed({ to: { event, timeNs }, after }, response));
      case "/api/checkpoint": {
        const kept = this.#source.checkpoints?.findLast((each) => each.event <= event && each.timeNs <= timeNs);
        return sendJson(response, JSON.stringify(kept ?? null));
      }
      case "/api/trades":
      case "/api/trade":
        return sendJson(response, JSON.stringify(await tradesFor(this.#source, url)));
      case "/api/chart":
        return sendJson(response, await this.#chart(url, response));
      case "/api/list":
        return sendJson(response, JSON.stringify(await this.#project.list()));
      case "/api/curve":
        return sendJson(response, JSON.stringify(await returnsOf(this.#folderOf(run))));
      case "/api/differences": {
        const [a, b] = ["a", "b"].map((name) => this.#folderOf(url.searchParams.get(name)));
        return sendJson(response, JSON.stringify(await differencesOf({ a, b })));
      }
      case "/api/runs":
        return sendJson(response, JSON.stringify(this.#archive.others));
      case "/api/end":
        return sendJson(response, await this.#archive.endOf(run ?? "none", this.#status, timeNs));
      case "/api/settings":
        return sendJson(response, JSON.stringify(this.#archive.differencesTo(run ?? "none")));
      case "/api/result": {
        const folder = this.#folderOf(run);
        const file = fileOfDesk(folder, { desk: url.searchParams.get("desk"), name: "result.json" });
        return sendFile(response, { path: join(folder, file), ifMissing: "the run has no result.json" });
      }
      case "/api/summary": {
        const result = await this.#source.result?.(url.searchParams.get("desk"));
        if (result === undefined) return sendError(response, 404, "the run has no summary");
        return sendJson(response, JSON.stringify(result));
      }
      default:
        return sendAsset(response, url);
    }
  }

  /** @returns JSON */
  async #replayed(seek: Pick<Seek, "to" | "after" | "chart">, response: ServerResponse): Promise<string> {
    const gone = new AbortController();
    response.on("close", () => gone.abort());
    await this.#source.reach?.(seek.to);
    const status = this.#status;
    const isEnd = status.phase === "ended" && seek.chart === undefined && this.#archive.isPresent(seek.to);
    if (isEnd) return JSON.stringify(this.#source.update(status, seek.after));
    return this.#archive.moment({ ...seek, status }, gone.signal);
  }

  /** @returns a `StrategyChart` as JSON */
  async #chart(url: URL, response: ServerResponse): Promise<string> {
    const agent = url.searchParams.get("agent") ?? "";
    const market = numberIn(url, "market") ?? 0;
    const timeNs = numberIn(url, "timeNs");
    const query = { agent, market, timeMs: timeNs === undefined ? undefined : timeNs / 1e6 };
    const { charts, status } = this.#source;
    if (status.phase === "loading") await this.#source.reach?.(END);
    const chart = await charts?.chart(query);
    if (chart === undefined)
      throw new UserError(`agent: expected one that decides on the bars of market ${market}, found "${agent}"`);
    if (!chart.isForgotten || timeNs === undefined || !status.can.includes("seek")) return JSON.stringify(chart);
    const replayed = await this.#replayed({ to: { event: Infinity, timeNs }, chart: query }, response);
    // The strategy had not started by then.
    return replayed === "null" ? JSON.stringify({ ...chart, candles: [], exits: [], isForgotten: false }) : replayed;
  }
}

function numberIn({ searchParams }: URL, name: string): number | undefined {
  const found = searchParams.get(name);
  if (found === null) return undefined;
  if (found !== "" && Number(found) >= 0) return Math.floor(Number(found));
  throw new UserError(`${name}: expected a number of 0 or more, found "${found}"`);
}
