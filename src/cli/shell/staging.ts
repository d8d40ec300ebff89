import { type Argument, type Command, Option } from "commander";
import { UserError } from "../../core/errors.ts";
import { parseLobsterName } from "../../store/import/lobster-names.ts";
import { mirror, mirrorFolder } from "../../store/s3/mirror.ts";
import type { ObjectStore } from "../../store/s3/object-store.ts";
import { openStore } from "../../store/s3/open-store.ts";
import { Outbox } from "../../store/s3/outbox.ts";
import { isStoreUrl, partsOf, urlOf } from "../../store/s3/store-paths.ts";
import { useOf } from "./path-use.ts";
import { createTerminal } from "./terminal.ts";

/** Gives every command `s3://`: inputs are downloaded before it starts, and outputs are uploaded when it ends. */
export class Staging {
  #store: ObjectStore | undefined;
  #outbox: Outbox | undefined;
  readonly #inputs = new Set<string>();

  /** Replaces the URLs among the command's values by local paths. @throws {UserError} */
  async prepare(command: Command): Promise<void> {
    for (const [index, argument] of command.registeredArguments.entries())
      command.processedArgs[index] = await this.#local(command, argument, command.processedArgs[index]);
    for (const option of command.options) {
      const value: unknown = command.getOptionValue(option.attributeName());
      if ([value].flat().some(isStoreUrl))
        command.setOptionValue(option.attributeName(), await this.#local(command, option, value));
    }
  }

  /** @throws {UserError} if the upload fails */
  async finish(): Promise<void> {
    using store = this.#store;
    using outbox = this.#outbox;
    if (store !== undefined) await outbox?.send(store);
  }

  async #local(command: Command, parameter: Argument | Option, value: unknown): Promise<unknown> {
    if (Array.isArray(value)) {
      const paths: unknown[] = [];
      for (const each of value) paths.push(await this.#local(command, parameter, each));
      return paths;
    }
    const use = useOf(parameter);
    const atVenue = use === "input" && typeof value === "string" ? /^([\w-]+=)(s3:.*)$/s.exec(value) : null;
    if (atVenue !== null) return atVenue[1] + String(await this.#local(command, parameter, atVenue[2]));
    if (!isStoreUrl(value) || use === "text") return value;
    const name = parameter instanceof Option ? `--${parameter.name()}` : parameter.name();
    const parts = partsOf(value);
    const url = urlOf(parts);
    if (use === undefined)
      throw new UserError(`${name}: expected a path on disk, found ${url}; tradeswarm upload copies a finished folder`);
    const isFile = use === "outputFile";
    if (isFile && (parts.length === 1 || value.endsWith("/")))
      throw new UserError(`${name}: expected a file, found the folder ${value}`);
    if (isFile && this.#inputs.has(url))
      throw new UserError(`${url}: is an input file: choose another name with ${name}`);
    const terminal = createTerminal(command.opts());
    const store = (this.#store ??= await openStore((text) => terminal.log(text)));
    if (use === "input" || use === "tree" || use === "run") {
      this.#inputs.add(url);
      if (parseLobsterName(url) !== undefined) await mirrorLobsterPair(store, url);
      const wanted = use === "run" ? url.replace(/\/journal\.tsj$/, "") : url;
      return mirror(store, wanted, use === "input" ? "flat" : "deep");
    }
    await store.check(url);
    if (use === "trialsFolder") await mirrorFolder(store, `${url}/.trials`, "flat");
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
