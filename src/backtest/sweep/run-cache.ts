import { createHash, hash } from "node:crypto";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { deserialize, serialize } from "node:v8";
import { UserError } from "../../core/errors.ts";
import type { ManifestFile } from "../../loading/manifest.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { stagingFolder, storeUrlOf } from "../../store/s3/store-paths.ts";
import { codeFiles, fundingHash } from "../replay/backtest-manifest.ts";
import { spooledBars } from "../../data/series/spooled-bars.ts";
import { importedPackages } from "./imported-packages.ts";
import { ownCodeHash } from "./code-hash.ts";
import type { RunSummary, RunTask, SweepInputs } from "./run-variant.ts";
import type { WarmUpSummary, WarmUpTask } from "./warm-up-tasks.ts";
import { columnsHash, textsHash } from "../../data/own/market-columns.ts";
import { modulesOf } from "../../loading/inputs/agent-modules.ts";

type FileInputs = SweepInputs & { readonly agentPath: string };

const CHECKSUM_BYTES = 32;
const FAULT_FILE = "short-cut-fault";

/** Finished runs, one file each, named by all that decides them: the agent's code and ours, bars, settings and seed. */
export class RunCache {
  readonly #inputs: FileInputs;
  readonly #agentFiles: readonly ManifestFile[];
  readonly #folder: string;

  constructor(runs: string, inputs: FileInputs) {
    this.#inputs = inputs;
    this.#agentFiles = codeFiles(inputs.agentPath);
    const series = [inputs.bars, ...(inputs.others ?? [])].map((source) => spooledBars(source));
    const market = [
      // The rows are hashed below, so how their file was written does not matter.
      series.map(({ source: { facts } }) => ({ ...facts, sha256: "", defects: [], assumptions: [] })),
      inputs.book && inputs.sha256,
      fundingHash(inputs.funding),
      inputs.funding?.parts,
      columnsHash(series.map(({ source }) => source)),
      textsHash(series.map(({ source }) => source)),
    ];
    const agentHash = this.#agentFiles.map(({ sha256 }) => sha256).join();
    const code = [inputs.name, agentHash, ownCodeHash(), process.versions.v8];
    code.push(...Object.entries(importedPackages(modulesOf(inputs.agentPath))).flat());
    const key = createHash("sha256").update(
      JSON.stringify([market, code, { ...inputs.settings, seed: 0, parameters: {}, timeoutMs: 0 }]),
    );
    for (const bars of series)
      for (const chunk of bars.allChunks?.() ?? [])
        for (const column of Object.values(chunk)) key.update(column as Float64Array);
    // An outbox lasts for one command only.
    this.#folder = join(
      storeUrlOf(runs) === undefined ? runs : stagingFolder(),
      ".sweeps",
      key.digest("hex").slice(0, 32),
    );
  }

  read(task: RunTask): RunSummary | undefined {
    return readChecked(this.#pathOf(task)) as RunSummary | undefined;
  }

  /** Whether the short cut has given a wrong result with these inputs. None of its runs here can then be trusted. */
  get hasFault(): boolean {
    return existsSync(join(this.#folder, FAULT_FILE));
  }

  /** @throws {UserError} as `write` does */
  writeFault(): void {
    this.#write(join(this.#folder, FAULT_FILE), undefined);
  }

  readWarmUp(task: WarmUpTask): WarmUpSummary | undefined {
    return readChecked(this.#warmUpPathOf(task)) as WarmUpSummary | undefined;
  }

  /** @throws {UserError} if the agent was edited meanwhile, because the run may then be of the new code */
  write(task: RunTask, summary: RunSummary): void {
    this.#write(this.#pathOf(task), summary);
  }

  /** @throws {UserError} as `write` does */
  writeWarmUp(task: WarmUpTask, summary: WarmUpSummary): void {
    this.#write(this.#warmUpPathOf(task), summary);
  }

  #write(path: string, summary: RunSummary | WarmUpSummary | undefined): void {
    const { agentPath } = this.#inputs;
    if (this.#agentFiles.some(hasChanged)) throw new UserError(`${agentPath} changed during the sweep: start it again`);
    const body = serialize(summary);
    try {
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, Buffer.concat([hash("sha256", body, "buffer"), body]));
    } catch (error) {
      throw new UserError(`the sweep's cache cannot be written: ${(error as Error).message}`);
    }
  }

  #pathOf({ parameters, seed, fromMs }: RunTask): string {
    const all = Object.entries({ ...this.#inputs.settings.parameters, ...parameters }).sort(([a], [b]) =>
      a < b ? -1 : 1,
    );
    return join(this.#folder, hash("sha256", JSON.stringify([all, seed, fromMs])).slice(0, 32));
  }

  #warmUpPathOf(task: WarmUpTask): string {
    const key = JSON.stringify([basename(this.#folder), this.#inputs.settings.parameters, task]);
    return join(dirname(this.#folder), ".warm-ups", hash("sha256", key).slice(0, 32));
  }
}

/** A file that a kill has cut short counts as missing. */
function readChecked(path: string): unknown {
  if (!existsSync(path)) return undefined;
  const bytes = boundedFile(path, BytesMax.state);
  const body = bytes.subarray(CHECKSUM_BYTES);
  return hash("sha256", body, "buffer").equals(bytes.subarray(0, CHECKSUM_BYTES)) ? deserialize(body) : undefined;
}

function hasChanged({ path, sha256 }: ManifestFile): boolean {
  return !existsSync(path) || hash("sha256", boundedFile(path, BytesMax.state)) !== sha256;
}
