import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { createInterface } from "node:readline";

import axe from "axe-core";
import { type Browser, type BrowserContextOptions, chromium, type Page } from "playwright-core";

import { keyOf } from "../../src/live/session/handshake.ts";

const SECRET = "the secret of a simulated venue";
const ROOT = join(import.meta.dirname, "..", "..");
const PROGRAM = join(ROOT, "bin", "tradeswarm.js");
// Without keys, AI traders use the scripted stand-in and cost nothing.
const CHILD = {
  cwd: ROOT,
  env: {
    ...process.env,
    ANTHROPIC_API_KEY: "",
    OPENAI_API_KEY: "",
    TRADESWARM_SECRET: SECRET,
    TRADESWARM_KEY: keyOf(SECRET, "alpha"),
  },
};
/** Only ends a wait that would hang. */
export const WAIT_MS = 90_000;

export interface Served {
  readonly url: string;
  readonly pid: number;
  readonly stop: () => Promise<void>;
}

/** Real runs, served by the real command line to a real Chromium. */
export class Harness {
  readonly folder: string = mkdtempSync(join(tmpdir(), "tradeswarm-browser-"));
  /** Console errors and uncaught exceptions of all pages. */
  readonly errors: string[] = [];
  private readonly stops: Served["stop"][] = [];
  private browser: Browser | undefined;

  /** Runs a scenario to its end, and returns the run's folder. */
  record(scenario: string, command: readonly string[] = ["run"]): string {
    execFileSync(process.execPath, [PROGRAM, ...command, scenario, "--runs", this.folder, "--quiet"], CHILD);
    return realpathSync(join(this.folder, "latest"));
  }

  /** Starts a scenario with its dashboard. */
  fly(scenario: string, pace: number): Promise<Served> {
    return this.serve(["run", scenario, "--pace", String(pace), "--dashboard"]);
  }

  /** Starts a command, and waits for the address that it prints. */
  serve(args: readonly string[], port = "0"): Promise<Served> {
    const runs = args[0] === "live" ? [] : ["--runs", this.folder];
    return this.start([...args, ...runs, "--port", port], /http:\/\/127\.0\.0\.1:\d+\/\?token=\w+#token=\w+/);
  }

  start(args: readonly string[], address: RegExp): Promise<Served> {
    const child = spawn(process.execPath, [PROGRAM, ...args], CHILD);
    const closed = once(child, "close");
    const stop = async (): Promise<void> => {
      child.kill("SIGCONT");
      child.kill("SIGTERM");
      await closed;
    };
    this.stops.push(stop);
    return new Promise((resolve, reject) => {
      const lines: string[] = [];
      for (const output of [child.stdout, child.stderr])
        createInterface(output).on("line", (line) => {
          lines.push(line);
          const url = address.exec(line)?.[0];
          if (url !== undefined) resolve({ url, pid: Number(child.pid), stop });
        });
      child.on("close", () => reject(new Error(`tradeswarm printed no address:\n${lines.join("\n")}`)));
    });
  }

  async newPage(options: BrowserContextOptions = {}): Promise<Page> {
    this.browser ??= await chromium.launch({
      executablePath: findChromium(),
      args: ["--disable-gpu", "--disable-quic"],
    });
    const page = await this.browser.newPage({
      viewport: { width: 1440, height: 900 },
      colorScheme: "dark",
      ...options,
    });
    page.setDefaultTimeout(WAIT_MS);
    page.on("pageerror", (error) => this.errors.push(error.message));
    page.on("console", (message) => message.type() === "error" && this.errors.push(message.text()));
    return page;
  }

  async open(url: string, options?: BrowserContextOptions): Promise<Page> {
    const page = await this.newPage(options);
    await page.goto(url);
    await settled(page);
    return page;
  }

  /** Chromium logs every refused request as an error, including those that a test provokes. */
  forgetFailedRequests(): void {
    this.errors.push(...this.errors.splice(0).filter((error) => !error.startsWith("Failed to load resource")));
  }

  async closePages(): Promise<void> {
    for (const context of this.browser?.contexts() ?? []) await context.close();
  }

  async close(): Promise<void> {
    await this.browser?.close();
    await Promise.all(this.stops.map((stop) => stop()));
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/** Waits until the page has loaded and drawn the moment that was asked for. */
export async function settled(page: Page): Promise<void> {
  const drawn =
    "document.fonts.ready.then(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))))";
  await page.evaluate(drawn);
  await page.locator("main[aria-busy=false]").waitFor();
  await page.evaluate(drawn);
}

/** What axe finds on the page. The report's frame is a document of its own, and is left out. */
export async function violations(page: Page): Promise<string[]> {
  if (await page.evaluate("window.axe === undefined")) await page.evaluate(axe.source);
  const found = await page.evaluate<axe.Result[]>(
    "axe.run({ iframes: false, preload: false, resultTypes: ['violations'] }).then((result) => result.violations)",
  );
  return found.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`));
}

function findChromium(): string {
  const folders = (process.env["PATH"] ?? "").split(delimiter);
  const onPath = ["chromium", "chromium-browser", "google-chrome"].flatMap((name) =>
    folders.map((folder) => join(folder, name)),
  );
  const path = process.env["TRADESWARM_CHROMIUM"] ?? onPath.find((each) => existsSync(each));
  if (path === undefined)
    throw new Error("Chromium is not on PATH. Install it, or set TRADESWARM_CHROMIUM to its executable.");
  return path;
}
