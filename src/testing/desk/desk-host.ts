import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { assert } from "../../core/assert.ts";
import { DeskFolder } from "../../live/desk/desk-folder.ts";
import type { ObservedMarket } from "./observed-market.ts";
import { DESK } from "./observed-market.ts";
import type { DeskRigOptions } from "./spawned-desk.ts";
import { SpawnedDesk } from "./spawned-desk.ts";

/** A host with its own folder, on which one process of a desk runs after the other. */
export class DeskHost {
  readonly folder = new DeskFolder(mkdtempSync(join(tmpdir(), "desk-host-")));
  readonly options: DeskRigOptions;
  #process: SpawnedDesk | undefined;

  constructor({ server, text }: ObservedMarket, options: Partial<DeskRigOptions>) {
    const { address } = server;
    this.options = {
      folder: this.folder.path,
      desk: DESK,
      key: server.keyOf(DESK),
      address,
      role: "leader",
      ...options,
    };
    writeFileSync(this.folder.file("market.yaml"), text);
  }

  get process(): SpawnedDesk {
    assert(this.#process !== undefined, "the host has been started");
    return this.#process;
  }

  /** What its process has last said that it does. */
  get state(): "trades" | "follows" | undefined {
    if (this.process.ended !== undefined) return undefined;
    const last = this.process.output.match(/alpha trades|alpha follows|may not trade|new leader/g)?.at(-1);
    if (last === "alpha trades") return "trades";
    return last === "alpha follows" ? "follows" : undefined;
  }

  start(options: Partial<DeskRigOptions> = {}): SpawnedDesk {
    return (this.#process = new SpawnedDesk({ ...this.options, ...options }));
  }

  async stop(signal: NodeJS.Signals = "SIGKILL"): Promise<void> {
    this.#process?.kill(signal);
    await this.#process?.end();
  }

  async close(): Promise<void> {
    await this.stop();
    rmSync(this.folder.path, { recursive: true, maxRetries: 5 });
  }
}
