import { execFile, spawn } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { FixMessage } from "../../src/fix/message.ts";
import { FIX_VERSIONS } from "../../src/fix/tags.ts";
import type { ControlAnswer } from "../../src/exchange/control.ts";
import { dialFix } from "../../src/connectors/fix/fix-socket.ts";
import { ES, fieldsIn, shownLike } from "../exchange/fix-peer.ts";
import { order, PATIENCE, scene, USDM } from "../exchange/scene.ts";
import { describeWithPrograms, QUICKFIX } from "../programs.ts";
import { recordingPath } from "../recordings.ts";

const ROOT = join(import.meta.dirname, "../..");
const cwd = mkdtempSync(join(tmpdir(), "fix-clients-"));
afterAll(() => rmSync(cwd, { recursive: true }));

async function run(program: string, ...args: string[]): Promise<string> {
  return (await promisify(execFile)(program, args, { cwd, env: { ...process.env, SSL_CERT_FILE: "cert.pem" } })).stdout;
}

function start(program: string, ...args: string[]) {
  const child = spawn(program, args, { cwd, stdio: ["pipe", "pipe", "inherit"] });
  const [lines, exit] = [createInterface(child.stdout)[Symbol.asyncIterator](), once(child, "exit")];
  const end = async (): Promise<void> => {
    child.kill();
    await exit;
  };
  onTestFinished(end);
  return { input: child.stdin, line: async () => String((await lines.next()).value), end };
}

function settingsOf(version: string, port: number): string {
  // QuickFIX takes ten seconds to read the dictionary of FIX 5.0.
  const file =
    version === "FIXT.1.1" ? undefined : recordingPath(`fix/dictionaries/${version.replaceAll(".", "")}.xml`);
  // QuickFIX resets a session when its period ends, so that is twelve hours away.
  const turn = new Date(Date.now() + 12 * 3_600_000);
  const settings = {
    ConnectionType: "initiator",
    BeginString: version,
    DefaultApplVerID: "FIX.5.0SP2",
    SenderCompID: "QUICK",
    TargetCompID: "BROKER",
    SocketConnectHost: "127.0.0.1",
    SocketConnectPort: port,
    StartTime: turn.toISOString().slice(11, 19),
    EndTime: new Date(turn.getTime() - 1_000).toISOString().slice(11, 19),
    HeartBtInt: 120,
    LogonTimeout: 120,
    ReconnectInterval: 1,
    FileStorePath: "store",
    ...(file === undefined ? { UseDataDictionary: "N" } : { DataDictionary: file }),
  };
  return ["[DEFAULT]", ...Object.entries(settings).map((pair) => pair.join("=")), "[SESSION]", ""].join("\n");
}

describeWithPrograms(QUICKFIX, "QuickFIX at the exchange", () => {
  beforeAll(async () => {
    await run(
      "g++",
      "-w",
      "-std=c++14",
      join(import.meta.dirname, "quickfix-client.cpp"),
      "-o",
      "client",
      "-lquickfix",
    );
  }, PATIENCE.timeout);

  test.each(FIX_VERSIONS)(
    "%s: nothing is lost or doubled over gaps in both directions and a crash",
    async (version) => {
      const log: string[] = [];
      const { exchange, alice, bob } = await scene({ edit: () => ES, fixPort: 0, log: (text) => log.push(text) });
      writeFileSync(join(cwd, "client.cfg"), settingsOf(version, exchange.server.fix!.port));
      const client = start("./client", "client.cfg", alice.secret);
      const says = async (request: string, ...answers: string[]): Promise<void> => {
        if (request !== "") client.input.write(`${request}\n`);
        for (const answer of answers) {
          const line = (await client.line()).replaceAll("\u0001", " ");
          expect(line.startsWith("8=") ? shownLike(new FixMessage(fieldsIn(line)), answer) : line).toBe(answer);
        }
      };
      const es = "55=ESH7 167=FUT 54=1";
      await says("", "logon");
      await says(`skip\nD 11=a ${es} 38=2 40=2 44=4799`, "8 11=a 150=0");
      expect(log.join()).toContain("asked for the messages from 2 on");
      await says(`G 11=b 41=a ${es} 38=3 40=2 44=4800`, "8 11=b 150=5");
      exchange.inject("skip-ids on=fix@report");
      await bob.call(USDM, order("SELL", 1, 4800, { symbol: "ESH7" }));
      await exchange.restart();
      await says("", "logon", "8 43=Y 39=1 32=1");
      await says(`H 11=b ${es}`, "8 17=0 14=1");
      if (version !== "FIX.4.2") await says("AN 710=p\nBB 909=c 167=FUT", "AO 727=1", "AP 704=1", "BA 922=99998");
      await says("V 262=m 263=1 264=0 269=0 269=1 55=ESH7", "W 270=4800 271=2");
      await says(`F 11=c 41=b ${es}`, "8 150=4", "X 279=2");
      await says(`F 11=d 41=b ${es}`, "9 102=0");
      expect(await alice.call("GET /fapi/v1/allOrders", { symbol: "ESH7" })).toHaveLength(1);
    },
  );
});

const PYTHON = "clients-python";

describeWithPrograms(
  { [PYTHON]: "a Python with binance-fix-connector; see .ci/run", openssl: "apt install openssl" },
  "Binance's FIX client",
  () => {
    test("trades at the command over TLS, and the session replays", async () => {
      await run(
        "openssl",
        ..."req -x509 -newkey ed25519 -nodes -subj /CN=exchange -addext subjectAltName=IP:127.0.0.1 -keyout key.pem -out cert.pem".split(
          " ",
        ),
      );
      const [ca, key] = ["cert.pem", "key.pem"].map((name) => readFileSync(join(cwd, name), "utf8"));
      const pair = generateKeyPairSync("ed25519");
      for (const [name, text] of Object.entries({
        "tls.pem": ca + key,
        "public.pem": pair.publicKey.export({ type: "spki", format: "pem" }),
        "private.pem": pair.privateKey.export({ type: "pkcs8", format: "pem" }),
        "empty.yaml": readFileSync(join(ROOT, "scenarios/exchange.yaml"), "utf8").split("population:")[0],
      }))
        writeFileSync(join(cwd, name), text);
      // The client reads and writes on two threads without a lock, which TLS 1.3's late session tickets can upset.
      const command = (line: string) =>
        [process.execPath, "--tls-max-v1.2", join(ROOT, "bin/tradeswarm.js"), ...line.split(" ")] as const;
      const exchange = start(
        ...command(
          "exchange empty.yaml --port 0 --fix-port 0 --tls tls.pem --account alice --public-key public.pem --json --quiet",
        ),
      );
      const { fixPort: port = 0, accounts } = JSON.parse(await exchange.line()) as ControlAnswer;
      await run(...command("exchange --inject"), "owner-order symbol=BTCUSDT side=sell qty=1 price=60000");

      await expect(dialFix({ host: "127.0.0.1", port, tls: {} })).rejects.toThrow("self-signed");
      (await dialFix({ host: "127.0.0.1", port, tls: { ca } })).destroy();
      const shown = await run(
        PYTHON,
        join(import.meta.dirname, "binance_client.py"),
        String(port),
        accounts[1].apiKey,
        "private.pem",
      );
      expect(shown.trim().split("\n")).toEqual([
        "A SPOT",
        "W 60000.00000000",
        "A SPOT",
        "8 0",
        "8 F 1.00000000",
        "X 2",
        "8 4 a",
        "5 MsgSeqNum too high, expecting 4",
        "5",
      ]);
      await exchange.end();
      expect(JSON.parse(await run(...command("replay runs/latest --json")))).toMatchObject({ proof: "equal" });
    });
  },
);
