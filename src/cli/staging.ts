import type { Command } from "commander";
import { UserError } from "../core/errors.ts";
import { parseLobsterName } from "../store/import/lobster-names.ts";
import { mirror, mirrorFolder } from "../store/s3/mirror.ts";
import type { ObjectStore } from "../store/s3/object-store.ts";
import { openStore } from "../store/s3/open-store.ts";
import { Outbox } from "../store/s3/outbox.ts";
import { isStoreUrl, partsOf, urlOf } from "../store/s3/store-paths.ts";
import { createTerminal } from "./terminal.ts";

// Arguments and options by name, whatever their command.
const READ = new Set([
  "run",
  "file",
  "files",
  "folder",
  "recording",
  "more",
  "--data",
  "--funding",
  "--folder",
  "--agents",
]);
const WRITTEN = new Set(["--runs", "--out"]);
const NOT_PATHS = new Set(["url", "query", "--search", "--reason"]);
const WITH_SUBFOLDERS = new Set(["run", "--agents"]);

/** Gives every command `s3://`: inputs are downloaded before it starts, and outputs are uploaded when it ends. */
export class Staging {
  #store: ObjectStore | undefined;
  #outbox: Outbox | undefined;
  readonly #inputs = new Set<string>();

  /** Replaces the URLs among the command's values by local paths. @throws {UserError} */
  async prepare(command: Command): Promise<void> {
    for (const [index, argument] of command.registeredArguments.entries())
      command.processedArgs[index] = await this.#local(command, argument.name(), command.processedArgs[index]);
    for (const option of command.options) {
      const value: unknown = command.getOptionValue(option.attributeName());
      if ([value].flat().some(isStoreUrl))
        command.setOptionValue(option.attributeName(), await this.#local(command, `--${option.name()}`, value));
    }
  }

  /** @throws {UserError} if the upload fails */
  async finish(): Promise<void> {
    using store = this.#store;
    using outbox = this.#outbox;
    if (store !== undefined) await outbox?.send(store);
  }

  async #local(command: Command, name: string, value: unknown): Promise<unknown> {
    if (Array.isArray(value)) {
      const paths: unknown[] = [];
      for (const each of value) paths.push(await this.#local(command, name, each));
      return paths;
    }
    if (!isStoreUrl(value) || NOT_PATHS.has(name)) return value;
    const parts = partsOf(value);
    const url = urlOf(parts);
    // An exchange locks its folder and resumes from it, as a desk does.
    if (!READ.has(name) && (!WRITTEN.has(name) || command.name() === "exchange"))
      throw new UserError(`${name}: expected a path on disk, found ${url}; tradeswarm upload copies a finished folder`);
    const isFile = name === "--out" && command.options.some(({ flags }) => flags.endsWith("--out <file>"));
    if (isFile && (parts.length === 1 || value.endsWith("/")))
      throw new UserError(`--out: expected a file, found the folder ${value}`);
    if (isFile && this.#inputs.has(url))
      throw new UserError(`${url}: is an input file: choose another name with --out`);
    const terminal = createTerminal(command.opts());
    const store = (this.#store ??= await openStore((text) => terminal.log(text)));
    if (READ.has(name)) {
      this.#inputs.add(url);
      if (parseLobsterName(url) !== undefined) await mirrorLobsterPair(store, url);
      const wanted = name === "run" ? url.replace(/\/journal\.tsj$/, "") : url;
      return mirror(store, wanted, WITH_SUBFOLDERS.has(name) ? "deep" : "flat");
    }
    await store.check(url);
    if (["backtest", "sweep"].includes(command.name())) await mirrorFolder(store, `${url}/.trials`, "flat");
    if ([...Outbox.abandoned()].length > 0)
      terminal.log("warning: an earlier command left files that are not in the store: run tradeswarm upload");
    return (this.#outbox ??= Outbox.create(store)).pathOf(url);
  }
}

/** The importer looks for the other file of a day next to the one that it is given. */
async function mirrorLobsterPair(store: ObjectStore, url: string): Promise<void> {
  for (const content of ["_message_", "_orderbook_"]) {
    const half = url.replace(/_(?:message|orderbook)_(?=[^/]*$)/, content);
    if ((await store.find(half)) !== undefined) await mirror(store, half);
  }
}
