import { UserError } from "../../core/errors.ts";
import type { OpenBusLink } from "../../live/bus/bus-link.ts";
import { busAddress } from "../../live/bus/bus-link.ts";
import { kafkaAddress } from "../../live/bus/kafka/kafka-address.ts";
import type { DeskProcess } from "../../live/desk/desk-process.ts";
import { withOptionalPackages } from "../../store/optional-package.ts";
import { redisAddress } from "../../store/redis-address.ts";
import type { Scenario } from "../../world/scenario/schema.ts";

const TRACE_PACKAGES = ["api", "exporter-trace-otlp-http", "resources", "sdk-node"].map(
  (name) => `@opentelemetry/${name}`,
);

/** @returns a function that sends the last traces */
export type StartTraces = (desk: DeskProcess, log: (text: string) => void) => () => Promise<void>;

/** Checks `live --bus` and loads its client, without connecting. */
export async function loadBus(
  { name, bus }: Pick<Scenario["desks"][number], "name" | "bus">,
  url = process.env["TRADESWARM_BUS"],
): Promise<OpenBusLink | undefined> {
  if (url === undefined) {
    if (bus === undefined || bus.otherwise === "trade") return undefined;
    throw new UserError(`the limits of ${name} need a bus: expected --bus nats://host:port, or TRADESWARM_BUS`);
  }
  const credentialsFile = process.env["TRADESWARM_BUS_CREDENTIALS"] || undefined;
  if (credentialsFile !== undefined && /^(?:redis|kafka)/.test(url))
    throw new UserError(
      "TRADESWARM_BUS_CREDENTIALS is for NATS. The login for Redis or Kafka goes into its address, as in kafkas://user:password@host",
    );
  if (/^rediss?:/.test(url)) {
    const redis = redisAddress(url, "--bus");
    const { RedisLink } = await withOptionalPackages(
      "--bus",
      ["ioredis"],
      () => import("../../live/bus/redis-link.ts"),
    );
    return (options) => new RedisLink(redis, options);
  }
  if (url.startsWith("kafka")) {
    const kafka = kafkaAddress(url);
    const { KafkaLink } = await withOptionalPackages(
      "--bus",
      ["@platformatic/kafka"],
      () => import("../../live/bus/kafka/kafka-link.ts"),
    );
    return (options) => new KafkaLink(kafka, options);
  }
  const address = busAddress(url, credentialsFile);
  const { NatsLink } = await withOptionalPackages(
    "--bus",
    ["@nats-io/transport-node"],
    () => import("../../live/bus/nats-link.ts"),
  );
  return (options) => new NatsLink(address, options);
}

/** The same for `live --traces`. */
export async function loadTraces(text: string | undefined): Promise<StartTraces | undefined> {
  if (text === undefined) return undefined;
  const url = URL.parse(text);
  if (url === null || !/^https?:$/.test(url.protocol) || text.includes("@"))
    throw new UserError(
      "--traces: expected a URL such as http://collector:4318; credentials go in OTEL_EXPORTER_OTLP_HEADERS",
    );
  const { exportTraces } = await withOptionalPackages(
    "--traces",
    TRACE_PACKAGES,
    () => import("../../live/traces/export-traces.ts"),
  );
  return (desk, log) => exportTraces(desk, url, log);
}
