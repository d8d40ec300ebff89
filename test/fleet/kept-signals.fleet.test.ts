import { connect, nkeys } from "@nats-io/transport-node";
import { expect, onTestFinished, test } from "vitest";

import { SIGNAL } from "../../src/desk/signal/pool/signal-pool.contract.ts";
import { busAddress, type OpenBusLink } from "../../src/live/bus/bus-link.ts";
import { describeBus, TestMember } from "../../src/live/bus/bus.contract.ts";
import { NatsLink } from "../../src/live/bus/nats-link.ts";
import { RedisLink } from "../../src/live/bus/redis-link.ts";
import { redisAddress } from "../../src/store/redis-address.ts";
import { Workplace } from "../e2e/command-line.ts";
import { describeWithPrograms } from "../programs.ts";
import { NATS, PASSWORD, RealNats, RealRedis, REDIS, until } from "./servers.ts";

const place = new Workplace();
const JETSTREAM = 'jetstream { store_dir: "." }';

function linkTo(url: string, file?: string): OpenBusLink {
  return (options) =>
    url.startsWith("redis")
      ? new RedisLink(redisAddress(url, "--bus"), options)
      : new NatsLink(busAddress(url, file), options);
}

function start(server: RealNats | RealRedis, ...flags: string[]): Promise<RealNats | RealRedis> {
  onTestFinished(() => server.close());
  return server.start(...flags);
}

function natsWith(config: string): RealNats {
  return Object.assign(new RealNats(), { config });
}

describeWithPrograms({ ...NATS, ...REDIS }, "managed brokers", () => {
  describeBus("over Redis", async () => linkTo((await start(new RealRedis())).url));

  test.each([
    ["JetStream", () => natsWith(JETSTREAM), []],
    ["Redis", () => new RealRedis(), ["--appendonly", "yes", "--appendfsync", "always"]],
  ])("%s keeps the last version of each signal when sender and broker die", async (_, create, flags) => {
    const server = await start(create(), ...flags);
    const alpha = await new TestMember(linkTo(server.url), "alpha").until();
    const signals = Array.from({ length: 300 }, (__, index) => ({ ...SIGNAL, name: `é.* ${index}` }));
    alpha.pool.publish({ ...signals[0], confidence: 0.01 });
    await until(() => isStored(server, 1));
    for (const signal of signals) alpha.pool.publish(signal);
    await until(() => isStored(server, signals.length));
    alpha.member.close();
    await server.kill();
    await server.start(...flags);
    const beta = new TestMember(linkTo(server.url), "beta");
    await until(() => beta.pool.active({}).length === signals.length);
    for (const signal of signals) expect(beta.pool.active({ name: signal.name })).toEqual([signal]);
    expect(beta.member.problems.desks).toEqual({ alpha: "no heartbeat" });
  });

  test.each([
    ["", /no JetStream/],
    [
      `${JETSTREAM}\nauthorization { users: [{ user: desk, password: "${PASSWORD}", permissions: { publish: "tradeswarm.>" } }] }`,
      /JetStream: Permissions/,
    ],
  ])("NATS server %# keeps nothing, is named, and carries signals", async (config, problem) => {
    const { url } = await start(natsWith(config));
    const [alpha, beta] = ["alpha", "beta"].map((desk) => new TestMember(linkTo(url), desk));
    await until(() => problem.test(String(alpha.member.problems.notKept)));
    await expectCarried(alpha, beta);
  });

  test("desks log in with a credentials file, and move to the next server of their list", async () => {
    const [operator, account, user] = [nkeys.createOperator(), nkeys.createAccount(), nkeys.createUser()];
    const limits = { subs: -1, data: -1, payload: -1 };
    const config = `operator: "${jwt(operator, operator, { type: "operator" })}"\nresolver: MEMORY
      resolver_preload: { ${account.getPublicKey()}: "${jwt(operator, account, { type: "account", limits: { ...limits, conn: -1 } })}" }`;
    const parts = {
      "NATS USER JWT": jwt(account, user, { type: "user", ...limits }),
      "USER NKEY SEED": Buffer.from(user.getSeed()).toString(),
    };
    place.write(
      "desk.creds",
      Object.entries(parts)
        .map(([name, text]) => `-----BEGIN ${name}-----\n${text}\n------END ${name}------`)
        .join("\n\n"),
    );
    const servers = [await start(natsWith(config)), await start(natsWith(config))];
    const url = servers.map(({ port }) => `nats://127.0.0.1:${port}`).join();
    (await new TestMember(linkTo(url), "alpha").until(/Authorization/)).member.close();
    const [alpha, beta] = await Promise.all(
      ["alpha", "beta"].map((desk) => new TestMember(linkTo(url, place.file("desk.creds")), desk).until()),
    );
    await servers[0].kill();
    await expectCarried(alpha, beta);
    expect(() => busAddress(url, import.meta.filename)).toThrow("found a file without a NATS USER JWT");
  });
});

async function isStored(server: RealNats | RealRedis, count: number): Promise<boolean> {
  if (server instanceof RealRedis)
    return (await server.call(`xlen ${await server.call("keys *:signals")}`)) === String(count);
  const connection = await connect({ servers: `127.0.0.1:${server.port}` });
  const info = await connection.request("$JS.API.STREAM.INFO.TRADESWARM_SIGNALS", "", { timeout: 60_000 });
  await connection.close();
  const { state } = info.json<{ state?: { messages: number; first_seq: number } }>();
  return state?.messages === count && (count === 1 || state.first_seq > 1);
}

async function expectCarried(alpha: TestMember, beta: TestMember): Promise<void> {
  alpha.pool.publish(SIGNAL);
  await until(() => {
    for (const { member } of [alpha, beta]) member.beat();
    return beta.inputs.length;
  });
  expect(beta.pool.active({})).toEqual([SIGNAL]);
}

function jwt(issuer: nkeys.KeyPair, subject: nkeys.KeyPair, nats: object): string {
  const claims = { iss: issuer.getPublicKey(), sub: subject.getPublicKey(), iat: 1, nats: { ...nats, version: 2 } };
  const text = [{ typ: "JWT", alg: "ed25519-nkey" }, claims]
    .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
    .join(".");
  return `${text}.${Buffer.from(issuer.sign(Buffer.from(text))).toString("base64url")}`;
}
