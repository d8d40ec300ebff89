import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { DeskFolder } from "../../src/live/desk/desk-folder.ts";
import { ConnectedDesk, eventually } from "../../src/testing/desk/connected-desk.ts";
import { askDesk } from "../../src/testing/desk/observed-market.ts";
import { LAUNCHER } from "../../src/testing/desk/spawned-desk.ts";
import { pairFlags, startRedis } from "../fleet/desk-pair.ts";
import { REDIS } from "../fleet/servers.ts";
import { describeWithPrograms } from "../programs.ts";

describeWithPrograms(REDIS, "a desk on two hosts at a FIX broker", () => {
  test("the standby goes on with the leader's numbers, and books a fill from the gap once", async () => {
    // In this version no list could make up for a report.
    const fix = { version: "FIX.4.2", senderCompId: "DESK", targetCompId: "BROKER", cash: 100_000 };
    const rig = await ConnectedDesk.open({ exchange: "fix", product: "usdm", fix });
    writeFileSync(rig.folder.file("agent.ts"), "export default () => ({ onStart() {} });");
    writeFileSync(rig.folder.file("desk.yaml"), rig.scenario);
    const hosts = (await pairFlags(await startRedis())).map((flags, host) => {
      const command = `live desk.yaml --confirm=alpha --whole-account --lease-time 10s --desk host${host}`.split(" ");
      const child = spawn(process.execPath, [LAUNCHER, ...command, ...flags], { cwd: rig.folder.path });
      for (const stream of [child.stdout, child.stderr])
        stream.on("data", (data: Buffer) => rig.log.push(String(data)));
      const exit = once(child, "close");
      const kill = async (): Promise<void> => void (await (child.kill("SIGKILL"), exit));
      onTestFinished(kill);
      return { kill, folder: new DeskFolder(join(rig.folder.path, `host${host}`)) };
    });
    const leaderWith = async (...quantities: number[]): Promise<number> => {
      const [host, status] = await Promise.any(
        hosts.map(async ({ folder }, each) => [each, await askDesk(folder)] as const),
      );
      expect(status.holdings.map(({ qty }) => Number(qty))).toEqual(quantities);
      expect(status).toMatchObject({ differences: [], isComparing: false, sessions: [{ isUp: true }] });
      if (quantities[0] === 1) expect(status.pairProblems?.standby).toBeNull();
      return host;
    };
    await eventually(() => leaderWith());
    rig.exchange.inject("owner-order symbol=ETHUSDT side=buy qty=1 on=usdm");
    await hosts[Number(await eventually(() => leaderWith(1)))].kill();
    rig.exchange.inject("owner-order symbol=ETHUSDT side=buy qty=2 on=usdm");
    await eventually(() => leaderWith(3));
    expect(rig.log.join()).not.toMatch(/another process has used|messages from 1 on/);
  });
});
