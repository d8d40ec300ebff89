import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { devNull, tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { S3 } from "@aws-sdk/client-s3";
import { vi } from "vitest";

import { CuttableLine } from "../../src/testing/cuttable-line.ts";
import { onTestFinished } from "../../src/testing/side-by-side.ts";
import type { Started, Workplace } from "../e2e/command-line.ts";
import { freePort } from "../ops/running-prometheus.ts";

export const REDIS = { "redis-server": "apt-get install redis-server" };
export const NATS = { "nats-server": "apt-get install nats-server" };
export const SEAWEED = { weed: "micromamba install seaweedfs" };
export const PASSWORD = "hunter2-of-the-tests";
export const HOST = "127.0.0.1";

export function until(condition: () => unknown): Promise<unknown> {
  return vi.waitUntil(condition, { timeout: 120_000, interval: 50 });
}

/** Starts a command that ends with the test. */
export function startIn(place: Workplace, line: string): Started {
  const started = place.start(...line.split(" "));
  onTestFinished(() => void started.child.kill("SIGKILL"));
  return started;
}

/** A real server on loopback. Commands reach it through `line`, and tests directly. */
export abstract class RealServer {
  readonly folder = mkdtempSync(join(tmpdir(), "tradeswarm-server-"));
  port = 0;
  line!: CuttableLine;
  #child: ChildProcess | undefined;

  async start(...more: readonly string[]): Promise<this> {
    this.port ||= await freePort();
    this.line ??= await CuttableLine.open({ host: HOST, port: await this.portBehindLine() });
    const [program, ...args] = await this.command();
    this.#child = spawn(program, [...args, ...more], { cwd: this.folder, stdio: "ignore" });
    await until(() =>
      this.probe().then(
        () => true,
        () => false,
      ),
    );
    return this;
  }

  async kill(): Promise<void> {
    if (this.#child?.kill("SIGKILL") === true) await once(this.#child, "exit");
  }

  async close(): Promise<void> {
    await this.kill();
    this.line.close();
    rmSync(this.folder, { recursive: true, force: true });
  }

  protected portBehindLine(): Promise<number> {
    return Promise.resolve(this.port);
  }

  protected abstract command(): Promise<string[]>;
  protected abstract probe(): Promise<unknown>;
}

export class RealRedis extends RealServer {
  get url(): string {
    return `redis://:${PASSWORD}@${HOST}:${this.line.address.port}`;
  }

  async call(line: string): Promise<string> {
    const args = `-h ${HOST} -p ${this.port} -a ${PASSWORD} ${line}`.split(" ");
    return (await promisify(execFile)("redis-cli", args)).stdout.trim();
  }

  protected command(): Promise<string[]> {
    return Promise.resolve([
      ...`redis-server --bind ${HOST} --port ${this.port} --requirepass ${PASSWORD} --save`.split(" "),
      "",
    ]);
  }

  protected probe(): Promise<unknown> {
    return this.call("ping");
  }
}

export class RealNats extends RealServer {
  /** Its configuration file at the next start. */
  config = `authorization { user: desk, password: "${PASSWORD}" }`;

  get url(): string {
    return `nats://desk:${PASSWORD}@${HOST}:${this.line.address.port}`;
  }

  protected command(): Promise<string[]> {
    writeFileSync(join(this.folder, "nats.conf"), this.config);
    return Promise.resolve(`nats-server --addr ${HOST} --port ${this.port} --config nats.conf`.split(" "));
  }

  protected probe(): Promise<unknown> {
    const socket = connect(this.port, HOST);
    return once(socket, "data").finally(() => socket.destroy());
  }
}

/** SeaweedFS with the bucket `lab`. */
export class RealStore extends RealServer {
  readonly #ports = new Set<number>();
  #client: S3 | undefined;

  get client(): S3 {
    const credentials = { accessKeyId: "tests", secretAccessKey: PASSWORD };
    const endpoint = `http://${HOST}:${this.port}`;
    return (this.#client ??= new S3({
      endpoint,
      credentials,
      region: "us-east-1",
      forcePathStyle: true,
      defaultsMode: "standard",
    }));
  }

  /** Sets all that the client could look up elsewhere, so that no test reaches a cloud or a developer's store. */
  useInCommands(): void {
    const endpoint = `http://${HOST}:${this.line.address.port}`;
    for (const name of Object.keys(process.env)) if (name.startsWith("AWS_")) vi.stubEnv(name, undefined);
    for (const [name, value] of Object.entries({
      AWS_ENDPOINT_URL: endpoint,
      AWS_REGION: "us-east-1",
      AWS_ACCESS_KEY_ID: "tests",
      AWS_SECRET_ACCESS_KEY: PASSWORD,
      AWS_EC2_METADATA_DISABLED: "true",
      AWS_CONFIG_FILE: devNull,
      AWS_SHARED_CREDENTIALS_FILE: devNull,
      TRADESWARM_STAGING: "staging area",
    }))
      vi.stubEnv(name, value);
  }

  async keys(Prefix: string): Promise<string[]> {
    const { Contents = [] } = await this.client.listObjectsV2({ Bucket: "lab", Prefix });
    return Contents.map(({ Key = "" }) => Key);
  }

  protected async command(): Promise<string[]> {
    const listeners = ["s3.port", "master.port", "volume.port", "filer.port"].flatMap((name) => [name, `${name}.grpc`]);
    this.#ports.add(this.port);
    while (this.#ports.size < listeners.length) this.#ports.add(await freePort());
    const identity = { name: "tests", credentials: [{ accessKey: "tests", secretKey: PASSWORD }], actions: ["Admin"] };
    writeFileSync(join(this.folder, "s3.json"), JSON.stringify({ identities: [identity] }));
    return [
      ...`weed -logtostderr server -dir=. -ip=${HOST} -ip.bind=${HOST} -master.telemetry=false -master.peers=none`.split(
        " ",
      ),
      ..."-master.volumeSizeLimitMB=64 -volume.max=100 -volume.minFreeSpace=0 -filer.localSocket=filer.sock".split(" "),
      ..."-s3 -s3.config=s3.json -s3.port.iceberg=0 -s3.localSocket=s3.sock".split(" "),
      ...[...this.#ports].map((port, index) => `-${listeners[index]}=${port}`),
    ];
  }

  protected probe(): Promise<unknown> {
    return this.client.headBucket({ Bucket: "lab" }).catch(() => this.client.createBucket({ Bucket: "lab" }));
  }
}
