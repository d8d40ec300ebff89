import { execFile } from "node:child_process";
import { existsSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { Admin } from "@platformatic/kafka";

import { HOST, RealServer } from "../fleet/servers.ts";
import { freePort } from "../ops/running-prometheus.ts";

const CLUSTER_ID = "AAAAAAAAAAAAAAAAAAAAAg";
/** A broker that lives for a minute starts sooner without the optimizing compiler. */
const JAVA_FLAGS = ["-Xmx384m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"];

/**
 * One Apache Kafka broker, from the jars in the folder that TRADESWARM_TEST_KAFKA names.
 * After `kill()`, `start()` brings it back with the same ports and data.
 */
export class RealKafka extends RealServer {
  /** Further lines of its configuration at the next start. They win over the defaults. */
  settings: Record<string, string | number | boolean> = {};
  readonly #ports = new Map<string, number>();

  /** Where a client reaches it directly, without a login. */
  get address(): string {
    return `${HOST}:${this.port}`;
  }

  /** The address for `--bus`, which leads through `line`. */
  get url(): string {
    return `kafka://${HOST}:${this.line.address.port}`;
  }

  /** What the client's Admin, Producer and Consumer need. */
  get clientOptions(): { clientId: string; bootstrapBrokers: string[] } {
    return { clientId: "tests", bootstrapBrokers: [this.address] };
  }

  async asAdmin<Result>(work: (admin: Admin) => Promise<Result>): Promise<Result> {
    const admin = new Admin(this.clientOptions);
    try {
      return await work(admin);
    } finally {
      await admin.close();
    }
  }

  protected async command(): Promise<string[]> {
    const jars = process.env["TRADESWARM_TEST_KAFKA"] ?? "";
    if (jars === "") throw new Error("Set TRADESWARM_TEST_KAFKA to a folder with the jars of test/kafka/pom.xml.");
    const java = [...JAVA_FLAGS, "-cp", join(resolve(jars), "*")];
    const file = join(this.folder, "server.properties");
    const settings = Object.entries({ ...(await this.defaults()), ...this.settings });
    writeFileSync(file, settings.map(([name, value]) => `${name}=${value}\n`).join(""));
    const format = ["kafka.tools.StorageTool", "format", "-t", CLUSTER_ID, "-c", file, ...this.formatFlags()];
    if (!existsSync(join(this.folder, "data"))) await promisify(execFile)("java", [...java, ...format]);
    return ["java", ...java, "kafka.Kafka", file];
  }

  protected formatFlags(): string[] {
    return [];
  }

  protected async defaults(): Promise<RealKafka["settings"]> {
    const [behindLine, controller] = [await this.addressOf("LINE"), await this.addressOf("CONTROLLER")];
    return {
      "process.roles": "broker,controller",
      "node.id": 1,
      "controller.quorum.voters": `1@${controller}`,
      "controller.listener.names": "CONTROLLER",
      "inter.broker.listener.name": "DIRECT",
      listeners: `DIRECT://${this.address},LINE://${behindLine},CONTROLLER://${controller}`,
      // A client goes on to the address that the broker names, so this one must name the line.
      "advertised.listeners": `DIRECT://${this.address},LINE://${HOST}:${this.line.address.port}`,
      "listener.security.protocol.map": "DIRECT:PLAINTEXT,LINE:PLAINTEXT,CONTROLLER:PLAINTEXT",
      "log.dirs": join(this.folder, "data"),
      "log.cleaner.dedupe.buffer.size": 2 ** 21,
      "offsets.topic.replication.factor": 1,
      "offsets.topic.num.partitions": 1,
      "transaction.state.log.replication.factor": 1,
      "transaction.state.log.min.isr": 1,
      "group.initial.rebalance.delay.ms": 0,
      // A broker that was killed cannot register again until its session has run out.
      "broker.session.timeout.ms": 4_000,
      "broker.heartbeat.interval.ms": 500,
    };
  }

  /** A listener keeps its port across restarts. */
  protected async addressOf(listener: string): Promise<string> {
    while (!this.#ports.has(listener)) {
      const port = await freePort();
      if (![this.port, ...this.#ports.values()].includes(port)) this.#ports.set(listener, port);
    }
    return `${HOST}:${this.#ports.get(listener)}`;
  }

  protected override async portBehindLine(): Promise<number> {
    return Number((await this.addressOf("LINE")).split(":")[1]);
  }

  protected async probe(): Promise<unknown> {
    const admin = new Admin({ ...this.clientOptions, retries: 0 });
    try {
      const { brokers } = await admin.metadata({ topics: [] });
      if (brokers.size === 0) throw new Error("the broker has not registered yet");
      return brokers;
    } finally {
      await admin.close();
    }
  }
}
