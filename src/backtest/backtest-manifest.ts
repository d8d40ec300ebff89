import { hash } from "node:crypto";
import { realpathSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { UserError } from "../core/errors.ts";
import { modulesOf } from "../runs/inputs/agent-modules.ts";
import { BACKTEST_FILE } from "../runs/kinds/run-files.ts";
import type { Manifest, ManifestFile } from "../runs/manifest.ts";
import { boundedFile, BytesMax } from "../store/bounded-read.ts";
import type { RecordedAnswer } from "./answers.ts";
import type { BacktestSources } from "./backtest-inputs.ts";
import type { Checkpoint } from "./order-tape.ts";
import type { BacktestSettings } from "./settings.ts";
import type { CandleTrader } from "./trader/cast-trader.ts";
import { Rules } from "../core/rules.ts";

/** A backtest that lacks one of them was made before the rules that it turns off. */
const BEFORE_THESE_SETTINGS = { legacyBars: true, legacyInstruments: true, legacySeries: true, rules: Rules.first };

/** What it takes to repeat a backtest and to prove the repeat equal. */
export interface BacktestManifest extends Pick<Manifest, "format" | "startedAt" | "versions" | "command"> {
  /** The agent, then its imports. */
  readonly code: readonly ManifestFile[];
  /** Files or folders, each with the hash of all of them. */
  readonly data: readonly ManifestFile[];
  readonly funding: readonly ManifestFile[];
  /** The hash of funding rates that were found beside the data, without `--funding`. */
  readonly foundFunding?: string;
  /** Left out for a run without `--extra-data`. */
  readonly extraData?: readonly (ManifestFile & { readonly delayMs: number })[];
  readonly reading: BacktestSources["reading"];
  readonly settings: BacktestSettings;
  /** The part of the data that an episode ran on. */
  readonly period?: Readonly<Record<"zeroMs" | "fromMs" | "toMs", number>>;
  readonly orders: readonly Checkpoint[];
  readonly answers?: readonly RecordedAnswer[];
  /** In place of `code` and `answers`. */
  readonly trader?: StoredTrader;
  /** The corrected rules that it was made with. Earlier versions leave it out. */
  readonly corrections?: readonly string[];
  readonly result: string;
}

export interface StoredTrader extends CandleTrader {
  readonly answersSha256: string;
}

export function codeFiles(agent: string): ManifestFile[] {
  return modulesOf(resolve(agent)).map((path, index) => ({
    role: index === 0 ? "agent" : "module",
    name: basename(path),
    path,
    sha256: hash("sha256", boundedFile(path, BytesMax.state)),
  }));
}

export function dataFiles(names: readonly string[], sha256: string): ManifestFile[] {
  return names.map((name) => ({ role: "recording", name, path: resolve(name), sha256 }));
}

/** Of the rates and times, whatever files they came from. */
export function fundingHash(
  funding: { readonly timeMs: Float64Array; readonly rate: Float64Array } | undefined,
): string {
  return hash("sha256", Float64Array.from([...(funding?.timeMs ?? []), ...(funding?.rate ?? [])]));
}

/** Adds a checksum, so that a reader can trust every field. */
export function sealed(manifest: BacktestManifest): BacktestManifest & { readonly checksum: string } {
  return { ...manifest, checksum: hash("sha256", JSON.stringify(manifest)) };
}

/** @throws {UserError} if the file is damaged or was edited */
export function readBacktestManifest(run: string): BacktestManifest {
  const path = join(realpathSync(run), BACKTEST_FILE);
  try {
    const { checksum, ...manifest } = JSON.parse(boundedFile(path, BytesMax.state).toString()) as ReturnType<
      typeof sealed
    >;
    if (sealed(manifest).checksum === checksum)
      return { ...manifest, settings: { ...BEFORE_THESE_SETTINGS, ...manifest.settings } };
  } catch (error) {
    throw new UserError(`${path} cannot be read: ${String(error)}`);
  }
  throw new UserError(`${path} was changed after the run: its checksum does not match`);
}
