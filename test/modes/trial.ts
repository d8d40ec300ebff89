import { existsSync, globSync, readdirSync, readFileSync, symlinkSync } from "node:fs";
import { extname, parse } from "node:path";
import { expect } from "vitest";
import type { Luck } from "../../src/backtest/luck/luck.ts";
import type { CandleBacktest } from "../../src/backtest/parity/bar-session.ts";
import type { Parity } from "../../src/backtest/parity/parity.ts";
import type { CandleStress } from "../../src/backtest/stress/run-stress.ts";
import type { FillRow } from "../../src/results/summary/session-results.ts";
import { eventually } from "../../src/testing/desk/connected-desk.ts";
import { modelFlags } from "../advice/served-model.ts";
import type { Started, Workplace } from "../e2e/command-line.ts";
import type { Output } from "../e2e/warm-program.ts";
import type { Surroundings } from "./surroundings.ts";
import type { Mode, Outcome, Tried } from "./table.ts";
import type { Template } from "./templates.ts";

const LANGUAGES = { ".ts": "TypeScript", ".py": "Python" };
const TRADES = { word: "trades" } as const;

interface Variant {
  readonly performance: { readonly totalReturn: number; readonly fees: number };
}

/** One file of a template in a folder of its own. Each mode has a method, which throws unless it trades or is refused at the start. */
export class Trial implements Tried {
  readonly template: Template;
  readonly file: string;
  readonly place: Workplace;
  readonly outcomes: Partial<Record<Mode, Outcome>> = {};
  readonly #outputs: Partial<Record<Mode, Output>> = {};
  readonly #surroundings: Surroundings;

  constructor(template: Template, file: string, surroundings: Surroundings) {
    this.template = template;
    this.file = file;
    this.place = surroundings.newPlace();
    this.#surroundings = surroundings;
  }

  /** Has `tradeswarm new` write the file. */
  async create(): Promise<void> {
    const { kind, from } = this.template;
    const options = from === undefined ? [] : ["--from", from];
    expect(await this.place.run("new", kind, this.file, ...options)).toMatchObject({ code: 0 });
  }

  get languages(): string[] {
    const written = new Set(readdirSync(this.place.path).map((name) => extname(name)));
    const found = Object.entries(LANGUAGES).flatMap(([extension, name]) => (written.has(extension) ? name : []));
    return found.length > 0 ? found : ["YAML"];
  }

  get #isTrader(): boolean {
    return this.template.kind === "trader";
  }

  outputOf(mode: Mode): Output {
    return this.#outputs[mode] ?? expect.unreachable(`${this.file} was not tried under ${mode}`);
  }

  /** What the command has printed with `--json`. */
  resultOf(mode: Mode): unknown {
    return JSON.parse(this.outputOf(mode).stdout);
  }

  /** The text of the run's `fills.csv`. */
  fillsOf(mode: Mode): string {
    return readFileSync(this.place.file(mode === "live" ? "live/fills.csv" : `${mode}/latest/fills.csv`), "utf8");
  }

  /** After `luck`, whose run is a backtest too, unless it was refused. */
  async backtest(): Promise<void> {
    if (this.outcomes.luck === TRADES) {
      this.#outputs.backtest = this.outputOf("luck");
      symlinkSync("luck", this.place.file("backtest"));
    } else await this.#runOnData("backtest", "backtest --no-check");
    this.#judge("backtest", [0], () => this.#judgeFills("backtest"));
  }

  async sweep(): Promise<void> {
    await this.#runOnData("sweep", `sweep --vary ${this.template.vary} --workers 1`);
    this.#judge("sweep", [0], () => {
      const { variants } = this.resultOf("sweep") as { variants: Variant[] };
      // Only a fill costs a fee.
      expect(variants.map(({ performance }) => performance.fees > 0)).toEqual([true, true]);
      expect(variants[0].performance.totalReturn).not.toBe(variants[1].performance.totalReturn);
      return TRADES;
    });
  }

  async luck(): Promise<void> {
    await this.#runOnData("luck", "backtest --luck 2 --all-histories --no-check --workers 1 --confirm-cost");
    this.#judge("luck", [0], () => {
      const { luck } = this.resultOf("luck") as { luck: Luck };
      const outcomes = luck.outcomes.filter((outcome) => "score" in outcome);
      const returns = [luck.real, ...outcomes].map(({ totalReturn }) => totalReturn);
      expect(returns).not.toContain(0);
      expect(new Set(returns).size).toBe(3);
      expect(new Set(outcomes.map(({ score }) => score)).size).toBe(2);
      return this.#judgeFills("luck");
    });
  }

  async stress(): Promise<void> {
    // The two languages must agree, so this also shows that the number of threads changes nothing.
    const workers = ["dip.py", "rotation.py"].includes(this.file) ? "" : "--workers 1";
    await this.#runOnData("stress", `stress --histories 2 --confirm-cost ${workers}`);
    this.#judge("stress", [0], () => {
      const { struck, redrawn, failures } = this.resultOf("stress") as CandleStress;
      expect(failures).toEqual([]);
      expect(struck[0].held.exposure).toBeGreaterThan(0);
      expect(redrawn.whole?.drawdown.worst).toBeLessThan(0);
      return TRADES;
    });
  }

  async simulation(): Promise<void> {
    const { inMarket, simulated } = this.template;
    const line = `run ${this.file} ${inMarket} ${simulated} --runs simulation`;
    this.#outputs.simulation = await this.place.run(...wordsOf(line), ...this.#modelFlags());
    this.#judge("simulation", [0], () => this.#judgeFills("simulation"));
  }

  paper(): Promise<void> {
    return this.#trade("paper", "--runs paper");
  }

  /** @param attend is called once the desk has traded, and before it is ended */
  live(attend?: (desk: Started) => Promise<void>): Promise<void> {
    this.#surroundings.newAccount();
    // One desk with its own exchange, watcher and supervisor is enough, since they do not see what it trades.
    const terms = this.#isTrader ? "--cash 500" : "--cash 10000 --watched --no-supervise";
    const options = `--confirm=${parse(this.file).name} --results live --no-dashboard --json ${terms}`;
    return this.#trade("live", options, attend);
  }

  /** On the session of `paper`. A busy machine makes bars late, so a difference from the backtest is a fair result. */
  async parity(): Promise<void> {
    expect(this.outcomes.paper).toEqual(TRADES);
    this.#outputs.parity = await this.place.run("parity", "paper/latest", "--json");
    this.#judge("parity", [0, 1], () => {
      const { sessions, candles } = this.resultOf("parity") as { sessions: Parity[]; candles: CandleBacktest[] };
      expect(sessions).toMatchObject([{ difference: null }]);
      expect(sessions[0].decisions).toBeGreaterThanOrEqual(this.template.legs);
      const backtests = [...candles, ...sessions[0].backtests];
      const compared = backtests.flatMap((backtest) => ("skipped" in backtest ? [] : backtest.orders));
      if (compared.length === 0) return { word: "reruns" };
      expect(compared).not.toContain(0);
      return { word: "compares" };
    });
  }

  async #runOnData(mode: Mode, command: string): Promise<void> {
    const line = `${command} ${this.file} ${this.template.onData} --runs ${mode} --json`;
    this.#outputs[mode] = await this.place.run(...wordsOf(line), ...this.#modelFlags());
  }

  async #trade(mode: "paper" | "live", options: string, attend?: (desk: Started) => Promise<void>): Promise<void> {
    const { inMarket, exchanges, hasBars, legs } = this.template;
    const where = exchanges.map((name) => `--exchange ${name}`).join(" ");
    const file = this.#isTrader ? this.#eagerTrader(mode) : this.file;
    if (!this.#isTrader) this.#surroundings.shareExchange(this.place.file(`desks/${mode}`));
    const line = `${mode} ${file} ${inMarket} ${where} ${hasBars ? "--interval 1s" : ""} --desk desks/${mode} ${options}`;
    const desk = this.place.start(...wordsOf(line), ...this.#modelFlags());
    try {
      await eventually(() => expect(desk.child.exitCode !== null || this.#legsSoFar(mode) >= legs).toBe(true));
      await attend?.(desk);
    } catch (cause) {
      desk.child.kill("SIGTERM");
      throw new Error(`${line} printed: ${(await desk.ended).stderr}`, { cause });
    }
    desk.child.kill("SIGTERM");
    this.#outputs[mode] = await desk.ended;
    this.#judge(mode, [130], () => this.#judgeFills(mode));
  }

  /** The template's script waits for a trend, and its first turn is hours away. @returns the path of the edited copy */
  #eagerTrader(mode: Mode): string {
    const text = readFileSync(this.place.file(this.file), "utf8")
      .replace(/model: \{.*/, `model: ${JSON.stringify({ name: "script", ...this.#surroundings.model })}`)
      .replace(/wake: \{.*/, "wake: { first: 1s, intervalMin: 5s, intervalMax: 5s }");
    return this.place.write(`for-${mode}/${this.file}`, text);
  }

  #modelFlags(): string[] {
    return this.template.hasAdvisers === true ? modelFlags("script", this.#surroundings.model) : [];
  }

  #legsSoFar(mode: "paper" | "live"): number {
    const paths = globSync(this.place.file(`${mode}/**/fills.ndjson`));
    const lines = paths.flatMap((path) => readFileSync(path, "utf8").split("\n").slice(0, -1));
    const fills = lines.map((line) => JSON.parse(line) as FillRow);
    return new Set(fills.map(({ agent, symbol, venue }) => [agent, symbol, venue].join())).size;
  }

  #judgeFills(mode: Mode): Outcome {
    const [head, ...rows] = this.fillsOf(mode)
      .trim()
      .split("\n")
      .map((line) => line.split(","));
    const columns = ["agent", "instrument", "venue"].map((name) => head.indexOf(name));
    const legs = new Set(rows.map((row) => columns.map((at) => row[at]).join()));
    expect(legs.size, `fills of ${[...legs].join(" and ")}`).toBeGreaterThanOrEqual(this.template.legs);
    return TRADES;
  }

  /** @param codes with which a command that has done its work may end */
  #judge(mode: Mode, codes: readonly number[], judgeWork: () => Outcome): void {
    const { code, stdout, stderr } = this.outputOf(mode);
    if (code !== 2) {
      expect(codes, stderr).toContain(code);
      expect(stderr).not.toContain("agentFailed");
      this.outcomes[mode] = judgeWork();
      return;
    }
    const written = [mode, `desks/${mode}/journal.db`].filter((path) => existsSync(this.place.file(path)));
    expect({ stdout, written }, `a late refusal: ${stderr}`).toEqual({ stdout: "", written: [] });
    const reason = /^error: (.+)/m.exec(stderr)?.[1] ?? expect.unreachable(`no reason in ${stderr}`);
    this.outcomes[mode] = { word: "refused", reason };
  }
}

function wordsOf(line: string): string[] {
  return line.trim().split(/ +/);
}
