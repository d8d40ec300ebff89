import { appendFileSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { describeWithPrograms } from "../programs.ts";
import { openPair, whenLeading, whenLogged } from "./desk-pair.ts";
import { REDIS } from "./servers.ts";

const agentOf = (version: string): string =>
  `export default () => ({ onStart: () => console.error("runs the ${version} code") });`;

describeWithPrograms(REDIS, "a standby on another host", () => {
  test("takes over with the leader's code, and not with the file that it has", async () => {
    const { a, b } = await openPair();
    for (const { folder } of [a, b])
      appendFileSync(folder.file("market.yaml"), "\nagents: [{ name: mine, file: mine.mjs, desk: alpha }]\n");
    writeFileSync(a.folder.file("mine.mjs"), agentOf("confirmed"));
    writeFileSync(b.folder.file("mine.mjs"), agentOf("edited"));
    a.start();
    b.start();
    await whenLeading(a);
    await whenLogged(b, "mine.mjs now differs");
    await a.stop("SIGTERM");
    await whenLogged(b, "runs the ");
    expect(b.process.output).toContain("runs the confirmed code");
    expect(b.process.output).not.toContain("edited");
  });
});
