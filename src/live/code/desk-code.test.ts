import { existsSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { DeskMemory } from "../../desk/journal/desk-memory.ts";
import { pinCode, sourceOf } from "../../loading/code/kept-code.ts";
import { loadFreshModule } from "../../loading/inputs/agent-modules.ts";
import { DeskFolder } from "../desk/desk-folder.ts";
import type { DeskJournalFile } from "../standby/desk-journal-file.ts";
import { OtherCode } from "../standby/start-over.ts";
import type { SuccessionEvents } from "../standby/succession.ts";
import { writeCode } from "./code-record.ts";
import { type CodePlace, DeskCode } from "./desk-code.ts";
import { SharedCode, standbyWith } from "./follow-code.ts";

const AGENT = `export default () => ({});
export const services = { size: async () => (await import("./lib/size.ts")).size };`;

let root = "";
beforeEach(() => {
  root = realpathSync(mkdtempSync(join(tmpdir(), "tradeswarm-desk-code-")));
});
afterEach(() => {
  pinCode(undefined);
  rmSync(root, { recursive: true });
});

/** A scenario with one agent, and a desk's folder. */
class Host {
  readonly file: string;
  readonly place: CodePlace;

  constructor(name = "a") {
    this.file = join(root, name, "s.yaml");
    this.place = { folder: new DeskFolder(join(root, name, "desk")), account: "live" };
    this.place.folder.create();
    this.write("s.yaml", "the scenario");
    this.write("a.ts", AGENT);
    this.edit(1);
  }

  write(name: string, text: string): void {
    const path = join(dirname(this.file), name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }

  edit(size: number): void {
    this.write("lib/size.ts", `export const size = ${size};`);
  }

  /** Reads scenario and agent, as a start does. */
  start(code: DeskCode = DeskCode.ofFiles(this.file)): DeskCode {
    pinCode(undefined);
    code.read("");
    code.takeAgents(["a.ts"]);
    return code;
  }

  restart(): DeskCode {
    return this.start(DeskCode.ofDesk(this.file, this.place, "kept"));
  }

  adopt(): void {
    writeCode(this.place.folder, "adopted", { ...this.start().record, readMs: Date.now() + 1 });
  }

  async sizeOf(code: DeskCode): Promise<unknown> {
    code.pin(this.place.folder);
    const { services } = await loadFreshModule(join(dirname(this.file), "a.ts"));
    return services["size"](undefined, AbortSignal.abort());
  }
}

test("a command's process runs what the command has read, whatever was saved since", async () => {
  const host = new Host();
  const read = host.start();
  for (const name of ["s.yaml", "a.ts", "lib/size.ts"]) host.write(name, "const x = {");
  read.handOver(host.place.folder);
  const code = host.start(DeskCode.ofCommand(host.file, host.place.folder));
  expect(code.read("")).toBe("the scenario");
  expect(await host.sizeOf(code)).toBe(1);
  expect(code.differences()).toEqual(["s.yaml", "a.ts", "size.ts"]);
});

test("a person's start names what has changed, once", () => {
  const host = new Host();
  expect(host.start().confirm(host.place, "alpha")).toEqual([]);
  host.edit(2);
  expect(host.start().confirm(host.place, "alpha")).toEqual(["lib/size.ts"]);
  expect(host.start().confirm(host.place, "alpha")).toEqual([]);
});

test("a service takes the files if it has no copy, and then only what is adopted", async () => {
  const host = new Host();
  host.restart().confirm(host.place, "alpha");
  host.edit(2);
  const running = host.restart();
  expect(await host.sizeOf(running)).toBe(1);
  expect(running.areEditsAdopted(host.place.folder)).toBe(false);
  host.adopt();
  expect(running.areEditsAdopted(host.place.folder)).toBe(true);
  host.edit(3);
  expect(running.areEditsAdopted(host.place.folder)).toBe(false);
  // A restart of the running desk leaves the adopted code for the next start.
  running.confirm(host.place, "alpha");
  const next = host.restart();
  expect(await host.sizeOf(next)).toBe(2);
  expect(next.confirm(host.place, "alpha")).toEqual(["lib/size.ts"]);
  expect(existsSync(host.place.folder.file("adopted-code.json"))).toBe(false);
  expect(await host.sizeOf(host.restart())).toBe(2);
});

test("what has traded on paper is not confirmed for live", async () => {
  const host = new Host();
  host.start().confirm(host.place, "alpha");
  host.edit(2);
  host.start().confirm({ ...host.place, account: "paper" }, "alpha");
  expect(await host.sizeOf(host.restart())).toBe(1);
});

test("an edit of the copy is undone, and a damaged record is never replaced by the files", () => {
  const host = new Host();
  host.start().confirm(host.place, "alpha");
  host.restart();
  const copy = sourceOf(join(root, "a/a.ts"));
  writeFileSync(copy, "");
  host.restart();
  expect(readFileSync(copy, "utf8")).toBe(AGENT);
  host.write("desk/kept-code.json", "{");
  expect(() => host.restart()).toThrow(/kept-code\.json.*cannot be read.*tradeswarm adopt/);
});

test("a file with a key stays out of the desk's folder", () => {
  const host = new Host();
  host.write("a.ts", 'import "./keys.json";');
  host.write("keys.json", '{ "apiKey": "abc" }');
  const code = host.start();
  expect(code.agents[0].files.map(({ path }) => path)).toEqual(["a.ts"]);
  expect(code.filesWithKeys).toEqual([join(root, "a/keys.json")]);
});

test("the other host takes and keeps the leader's code, unless it has adopted newer", async () => {
  const a = new Host("a");
  const b = new Host("b");
  const leader = new SharedCode(a.start(), a.place, "alpha", () => undefined);
  const meet = (code: DeskCode): boolean => {
    const standby = new SharedCode(code, b.place, "alpha", () => undefined);
    const mustReload = standby.receive(leader.agentsFor(standby.received) ?? []);
    expect(leader.agentsFor(standby.received)).toBeUndefined();
    return mustReload;
  };
  b.edit(2);
  const standby = b.start();
  expect(meet(standby)).toBe(true);
  expect(await b.sizeOf(standby)).toBe(1);
  expect(await b.sizeOf(b.restart())).toBe(1);
  b.adopt();
  const upgraded = b.restart();
  expect(meet(upgraded)).toBe(false);
  expect(await b.sizeOf(upgraded)).toBe(2);
});

test("a standby in the same folder starts over when the leader confirms other code", async () => {
  const host = new Host();
  host.start().confirm(host.place, "alpha");
  const standby = host.restart();
  const journal = { earlier: [], isVacant: false } as unknown as DeskJournalFile;
  const events = { signal: new AbortController().signal } as SuccessionEvents;
  const waiting = standbyWith(standby, host.place).awaitLead(journal, { isFaithful: true } as DeskMemory, events);
  host.edit(22);
  host.start().confirm(host.place, "alpha");
  await expect(waiting).rejects.toThrow(OtherCode);
  expect(await host.sizeOf(standby)).toBe(22);
});
