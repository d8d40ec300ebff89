import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";

// V8 waits 100 seconds before it compacts, so only the flag is checked. The tag is a hash of all flags.
test("V8 knows the flag, and gets it only after the delay", () => {
  const program = `
    import { cachedDataVersionTag as tag } from "node:v8";
    import { keepPausesShort } from ${JSON.stringify(new URL("./short-pauses.ts", import.meta.url))};
    const before = tag();
    keepPausesShort(1);
    console.log(tag() !== before);
    setTimeout(() => console.log(tag() !== before), 2);`;
  const child = spawnSync(process.execPath, ["--input-type=module", "--eval", program], { encoding: "utf8" });
  expect([child.stdout, child.stderr]).toEqual([`false\n${process.versions.node.startsWith("24.")}\n`, ""]);
});
