import { rmSync, statSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { errorText, UserError } from "../../core/errors.ts";
import { keepCode, KeptCode, pinCode } from "../../loading/code/kept-code.ts";
import { isFile, SCRIPT_NAME } from "../../loading/code/source-files.ts";
import { readScenarioText, type ScenarioReader } from "../../loading/inputs/read-scenario.ts";
import { isPythonFile } from "../../loading/python/python-modules.ts";
import type { DeskFolder } from "../desk/desk-folder.ts";
import {
  CODE_FILES,
  type CodeRecord,
  findCode,
  type KeptAgent,
  readCode,
  versionName,
  writeCode,
} from "./code-record.ts";
import {
  changedFiles,
  checkSize,
  findAgent,
  isAsOnDisk,
  sourcesOfAgents,
  takeAgent,
  versionOf,
} from "./kept-agents.ts";

/** The folder that keeps a desk's code, and the kind of account that the code is confirmed for. */
export interface CodePlace {
  readonly folder: DeskFolder;
  readonly account: "live" | "paper";
}

/** A copy that takes the place of the user's files. */
interface Earlier {
  readonly folder: DeskFolder;
  readonly record: CodeRecord;
  /** Whether it is newer than what the desk trades, so that a leader's code does not replace it. */
  readonly isPending: boolean;
}

/**
 * The scenario and the agents' files with which one process starts a desk. Each is read once: from an earlier copy if
 * that has it, and otherwise from the user's files. The desk then runs a copy, so no later edit reaches it.
 */
export class DeskCode {
  /** The scenario or the strategy's file that the user has named. */
  readonly file: string;
  /** Imports that stay where they are, because they hold keys. */
  readonly filesWithKeys: string[] = [];
  /** What the names of texts and agents are relative to. */
  readonly #base: string;
  readonly #scenarioFile: string;
  readonly #earlier: Earlier | undefined;
  readonly #readMs: number;
  readonly #texts = new Map<string, string>();
  #agents: KeptAgent[] = [];
  #isPending: boolean;
  #isConfirmed = false;
  #pinned: { readonly version: string; readonly code: KeptCode } | undefined;

  private constructor(file: string, earlier?: Earlier, usersFile: string = file) {
    this.file = resolve(usersFile);
    this.#scenarioFile = resolve(file);
    this.#base = dirname(this.#scenarioFile);
    this.#earlier = earlier;
    this.#readMs = earlier?.record.readMs ?? Date.now();
    this.#isPending = earlier?.isPending ?? false;
  }

  /** For a person's start: the files as they are now. */
  static ofFiles(file: string): DeskCode {
    return new DeskCode(file);
  }

  /** For a person's start of an existing desk: what was adopted, unless its files have been edited since then. */
  static ofPerson(file: string, folder: DeskFolder): DeskCode {
    const record = findCode(folder, "adopted");
    if (record === undefined) return new DeskCode(file);
    const base = dirname(resolve(file));
    const names = [...record.texts.map(({ name }) => name || resolve(file)), resolve(file)];
    const paths = [
      ...names.map((name) => resolve(base, name)),
      ...sourcesOfAgents(record.agents, base).map(({ path }) => path),
    ];
    const isEdited = paths.some((path) => isFile(path) && statSync(path).ctimeMs > record.readMs + 1);
    return isEdited || !isFileOf(record, resolve(file)) ? new DeskCode(file) : DeskCode.ofRecord(record, folder, file);
  }

  /** Code that has been put together from earlier copies. */
  static ofRecord(record: CodeRecord, folder: DeskFolder, file: string = record.file): DeskCode {
    return new DeskCode(file, { folder, record, isPending: true });
  }

  /**
   * For a start that nobody has confirmed: what was adopted, or else what the desk has traded. A desk without either
   * takes the files.
   * @param scenario a standby that a person starts reads its own, which is how a changed one is rolled out
   * @throws {UserError} if the copy is damaged
   */
  static ofDesk(file: string, { folder, account }: CodePlace, scenario: "kept" | "fromFile"): DeskCode {
    const adopted = readCode(folder, "adopted");
    const found = adopted ?? readCode(folder, account);
    if (found === undefined) return new DeskCode(file);
    const record = scenario === "kept" ? found : { ...found, texts: [] };
    return new DeskCode(file, { folder, record, isPending: adopted !== undefined });
  }

  /** For a process that a command has started: what that has handed over. @throws {UserError} if it is lost */
  static ofCommand(file: string, folder: DeskFolder): DeskCode {
    const record = readCode(folder, "started");
    if (record === undefined)
      throw new UserError(`${folder.file(CODE_FILES.started)}, the confirmed code, is gone: start the command again`);
    const code = new DeskCode(file, { folder, record, isPending: true }, record.file);
    // The scenario that was made of a swarm names neither its file nor those of its AI traders.
    code.#agents = record.agents.filter(({ name }) => /\.(?:ya?ml|json)$/i.test(name));
    return code;
  }

  get agents(): readonly KeptAgent[] {
    return this.#agents;
  }

  /** Whether the desk's folder has been given this code as the one that trades. */
  get isConfirmed(): boolean {
    return this.#isConfirmed;
  }

  get record(): CodeRecord {
    const texts = Array.from(this.#texts, ([name, text]) => ({ name, text }));
    return { format: 1, file: this.file, readMs: this.#readMs, texts, agents: this.#agents };
  }

  /** For `readScenario`. */
  readonly read: ScenarioReader = (name) => {
    if (SCRIPT_NAME.test(name) || isPythonFile(name)) {
      const agent = this.#takeAgent(name);
      if (agent !== undefined) return Buffer.from(agent.files[0].base64, "base64").toString();
    }
    const kept = this.#texts.get(name) ?? this.#earlier?.record.texts.find((each) => each.name === name)?.text;
    const text = kept ?? readScenarioText(this.#scenarioFile, name);
    this.#texts.set(name, text);
    return text;
  };

  /** Call it before any of the agents is loaded. @throws {UserError} */
  takeAgents(names: readonly string[]): void {
    for (const name of names) this.#takeAgent(name, names);
    if (this.#earlier !== undefined) this.pin(this.#earlier.folder);
  }

  /** Makes this process load the agents from a copy in the folder. @throws {UserError} if that cannot be written */
  pin(folder: DeskFolder): void {
    const version = versionOf(this.#agents);
    if (this.#pinned?.version !== version) this.#pinned = { version, code: this.#copyInto(folder) };
    pinCode(this.#pinned.code);
  }

  /** Leaves the code for the processes of this command. @param made the scenario's text, if it was made from a strategy */
  handOver(folder: DeskFolder, made?: string): void {
    const record = made === undefined ? this.record : { ...this.record, texts: [{ name: "", text: made }] };
    // A start that changes nothing needs no room on the disk.
    const isSame = isSameCode(findCode(folder, "started"), record);
    if (!isSame || findCode(folder, "adopted") !== undefined) writeCode(folder, "started", record);
  }

  /**
   * Makes this the code that the desk has traded. Call it when the desk has the lead.
   * @returns the files that have changed since its last start
   * @throws {UserError} where the disk does not take it
   */
  confirm({ folder, account }: CodePlace, desk: string): string[] {
    const before = findCode(folder, account);
    const record = { ...this.record, desk };
    if (!isSameCode(before, record)) writeCode(folder, account, record);
    if (before !== undefined && versionName(before) !== versionName(record))
      writeCode(folder, `${account}Previous`, before);
    this.#isPending = false;
    this.#isConfirmed = true;
    // What was adopted after this code was read waits for the next start.
    const adoptedMs = findCode(folder, "adopted")?.readMs ?? 0;
    if (adoptedMs <= this.#readMs) rmSync(folder.file(CODE_FILES.adopted), { force: true });
    return before === undefined ? [] : changedFiles(before.agents, this.#agents);
  }

  /**
   * Takes the agents of the desk's leader, unless a person has given this process newer ones.
   * @param leaders those of the leader
   * @returns the files that it has replaced, or undefined if it keeps its own
   */
  follow(leaders: readonly KeptAgent[]): string[] | undefined {
    const names = this.#agents.map(({ name }) => name);
    const own = this.#agents.map(({ name, files }) => ({
      name,
      files: findAgent(leaders, name, names)?.files ?? files,
    }));
    // This host may not have the file at all.
    const agents = [...own, ...leaders.filter(({ name }) => findAgent(own, name) === undefined)];
    const replaced = changedFiles(this.#agents, agents);
    if (this.#isPending && replaced.length > 0) return undefined;
    this.#isPending = false;
    this.#agents = agents;
    return replaced;
  }

  /** The names of the user's files that are not what this code has, or are gone. */
  differences(): string[] {
    const texts = [...this.#texts].filter(([name, text]) => this.#presentText(name) !== text);
    const sources = sourcesOfAgents(this.#agents, this.#base).filter((file) => !isAsOnDisk(file));
    return [...texts.map(([name]) => name || this.#scenarioFile), ...sources.map(({ path }) => path)].map((path) =>
      basename(path),
    );
  }

  /** The files to name so that all of the desk's code is adopted. A scenario or a swarm stands for those that it names. */
  get ownFiles(): string[] {
    if (this.#agents.every(({ name }) => name !== this.file)) return [this.file];
    const swarms = this.#agents.filter(({ name }) => name === this.file && /\.(?:ya?ml|json)$/i.test(name));
    const named = new Set(sourcesOfAgents(swarms, this.#base).map(({ path }) => path));
    return [
      this.file,
      ...this.#agents.map(({ name }) => name).filter((name) => name !== this.file && !named.has(name)),
    ];
  }

  /** Whether the user's files, as they are now, have been adopted and wait for the command's next start. */
  areEditsAdopted(folder: DeskFolder): boolean {
    const record = findCode(folder, "adopted");
    if (record === undefined) return false;
    const isTextAdopted = record.texts.every(({ name, text }) => this.#presentText(name) === text);
    return isTextAdopted && sourcesOfAgents(record.agents, this.#base).every((file) => isAsOnDisk(file));
  }

  #presentText(name: string): string | undefined {
    try {
      return readScenarioText(this.#scenarioFile, name);
    } catch {
      return undefined;
    }
  }

  /** Undefined if there is no such file, which loading the agent reports. */
  #takeAgent(name: string, others: readonly string[] = []): KeptAgent | undefined {
    const known = this.#agents.find((agent) => agent.name === name);
    if (known !== undefined) return known;
    const files = findAgent(this.#earlier?.record.agents ?? [], name, others)?.files ?? this.#readAgent(name);
    if (files === undefined) return undefined;
    this.#agents.push({ name, files });
    checkSize(this.#agents);
    return { name, files };
  }

  #readAgent(name: string): KeptAgent["files"] | undefined {
    const path = resolve(this.#base, name);
    if (!isFile(path)) return undefined;
    const { files, withKeys } = takeAgent(path);
    this.filesWithKeys.push(...withKeys);
    return files;
  }

  #copyInto(folder: DeskFolder): KeptCode {
    try {
      const sources = sourcesOfAgents(this.#agents, this.#base);
      if (sources.length > 0) folder.create();
      const places = keepCode(folder.path, sources);
      return new KeptCode(new Map(Array.from(places, ([path, place]) => [path, resolve(folder.path, place)])));
    } catch (error) {
      throw new UserError(`the desk's code cannot be copied into ${folder.path}: ${errorText(error)}`);
    }
  }
}

function isFileOf({ file, agents }: CodeRecord, path: string): boolean {
  return path === file || agents.some(({ name }) => name === path);
}

/** Whether two records differ in nothing but the time at which they were read. */
function isSameCode(kept: CodeRecord | undefined, record: CodeRecord): boolean {
  return JSON.stringify({ ...kept, readMs: record.readMs }) === JSON.stringify(record);
}
