import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setFlagsFromString } from "node:v8";
import { beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { privateFolder } from "../../bin/private-folder.js";
import { CACHES_MAX, CodeCache } from "./code-cache.ts";

const CODE = Buffer.from("compiled\ncode");
const KEY = "a script";

let folder: string;

beforeEach(() => {
  folder = fs.mkdtempSync(join(tmpdir(), "tradeswarm-code-cache-"));
  return () => fs.rmSync(folder, { recursive: true, force: true });
});

/** @returns the path of the only cache */
function written(): string {
  new CodeCache(folder).write(KEY, () => CODE);
  expect(new CodeCache(folder).read(KEY)).toEqual({ code: CODE, isDueForRenewal: false });
  return join(folder, fs.readdirSync(folder)[0]);
}

function becomeAnotherUser(): void {
  const spy = vi.spyOn(process, "geteuid").mockReturnValue(fs.statSync(folder).uid + 1);
  onTestFinished(() => spy.mockRestore());
}

test("the code of another script is not used, even under the right name", () => {
  const path = written();
  new CodeCache(folder).write("a later script", () => CODE);
  const later = fs.readdirSync(folder).find((name) => !path.endsWith(name));
  fs.copyFileSync(path, join(folder, String(later)));
  expect(new CodeCache(folder).read("a later script")).toBeUndefined();
});

test("a cache that is cut short anywhere, or has any byte changed, is not used", () => {
  const path = written();
  const whole = fs.readFileSync(path);
  for (const at of whole.keys())
    for (const damaged of [whole.subarray(0, at), whole.with(at, whole[at] ^ 1)]) {
      fs.writeFileSync(path, damaged);
      expect(new CodeCache(folder).read(KEY)).toBeUndefined();
    }
});

test("a cache that cannot be written leaves nothing behind", () => {
  const path = written();
  fs.rmSync(path);
  fs.mkdirSync(path);
  new CodeCache(folder).write(KEY, () => CODE);
  expect(new CodeCache(folder).read(KEY)).toBeUndefined();
  expect(fs.readdirSync(folder)).toHaveLength(1);

  const cache = new CodeCache(folder);
  const takeCode = vi.fn(() => CODE);
  fs.rmSync(folder, { recursive: true });
  cache.write(KEY, takeCode);
  expect(takeCode).not.toHaveBeenCalled();
});

test("code is not kept once a flag of V8 has changed", () => {
  const cache = new CodeCache(folder);
  setFlagsFromString("--no-allocation-site-pretenuring");
  cache.write(KEY, () => CODE);
  setFlagsFromString("--allocation-site-pretenuring");
  expect(fs.readdirSync(folder)).toEqual([]);
});

test("the oldest caches are removed", () => {
  fs.utimesSync(written(), 1, 1);
  for (let count = 1; count < CACHES_MAX; count++) fs.writeFileSync(join(folder, String(count)), "");
  new CodeCache(folder).write("the newest", () => CODE);
  expect(fs.readdirSync(folder)).toHaveLength(CACHES_MAX);
  expect(new CodeCache(folder).read(KEY)).toBeUndefined();
});

describe("one user never runs another's code", () => {
  test.for<[string, (path: string) => void]>([
    ["belongs to another user", becomeAnotherUser],
    ["others may write", (path) => fs.chmodSync(path, 0o620)],
    [
      "is a symbolic link",
      (path) => {
        fs.renameSync(path, `${path}.real`);
        fs.symlinkSync(`${path}.real`, path);
      },
    ],
  ])("a file that %s is not read", ([, change]) => {
    change(written());
    expect(new CodeCache(folder).read(KEY)).toBeUndefined();
  });

  test("each user gets a closed folder, also in one that all share", () => {
    fs.chmodSync(folder, 0o1777);
    const own = privateFolder("cache", folder);
    expect(own).toBe(join(folder, `cache-${process.geteuid?.()}`));
    expect(fs.statSync(String(own)).mode & 0o777).toBe(0o700);
  });

  test.for<[string, (own: string) => void]>([
    ["another user has made", becomeAnotherUser],
    ["others may write to", (own) => fs.chmodSync(own, 0o777)],
    ["others could rename", () => fs.chmodSync(folder, 0o777)],
    [
      "is a symbolic link",
      (own) => {
        fs.renameSync(own, `${own}.real`);
        fs.symlinkSync(`${own}.real`, own);
      },
    ],
  ])("a folder that %s is not used", ([, change]) => {
    change(String(privateFolder("cache", folder)));
    expect(privateFolder("cache", folder)).toBeUndefined();
  });
});
