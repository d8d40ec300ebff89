import { once } from "node:events";
import { createServer } from "node:net";
import type { AddressInfo } from "node:net";
import { beforeEach, expect, onTestFinished, test } from "vitest";

import { SIGNAL } from "../../src/desk/signal/pool/signal-pool.contract.ts";
import type { OpenBusLink } from "../../src/live/bus/bus-link.ts";
import { busAddress, UNCONFIRMED_BYTES_MAX } from "../../src/live/bus/bus-link.ts";
import { describeBus, TestMember } from "../../src/live/bus/bus.contract.ts";
import { NatsLink } from "../../src/live/bus/nats-link.ts";
import { peerMessage } from "../../src/live/peers/peer-carrier.contract.ts";
import { describeWithPrograms } from "../programs.ts";
import { NATS, PASSWORD, RealNats, until } from "./servers.ts";

const USER = `user: desk, password: "${PASSWORD}"`;

function linkTo(url: string): OpenBusLink {
  return (options) => new NatsLink(busAddress(url), options);
}

describeWithPrograms(NATS, "the bus on a real NATS server", () => {
  let nats: RealNats;
  const join = (desk: string): TestMember => new TestMember(linkTo(nats.url), desk);
  const restart = async (config = nats.config): Promise<void> => {
    await nats.kill();
    await Object.assign(nats, { config }).start();
  };

  beforeEach(async () => {
    nats = await new RealNats().start();
    return () => nats.close();
  });

  describeBus("over NATS", () => Promise.resolve(linkTo(nats.url)));

  test("what is sent before the first connection arrives", async () => {
    const beta = await join("beta").until();
    join("alpha").member.sendNote({ topic: 1, content: 2n, sentNs: 0 });
    await until(() => beta.inputs.length);
    expect(beta.inputs).toMatchObject([{ note: { content: 2n } }]);
  });

  test.each<[string, () => unknown, RegExp, () => unknown]>([
    ["killed", () => nats.kill(), /^nats:/, () => nats.start()],
    ["cut off", () => (nats.line.isSilent = true), /no answer within 2 s/, () => (nats.line.isSilent = false)],
    ["slow", () => (nats.line.pauseMs = 10_000), /no answer within 2 s/, () => (nats.line.pauseMs = 0)],
  ])("a signal from while the broker was %s arrives afterwards", async (_, fail, problem, mend) => {
    const [alpha, beta] = [await join("alpha").until(), await join("beta").until()];
    await fail();
    await Promise.all([alpha.until(problem), beta.until(problem)]);
    alpha.pool.publish(SIGNAL);
    expect(alpha.member.send(peerMessage())).toBe(false);
    await mend();
    await until(() => {
      for (const { member } of [alpha, beta]) member.beat();
      return beta.inputs.length;
    });
    expect(beta.pool.active({})).toEqual([SIGNAL]);
  });

  test("no more than the limit waits for the broker", async () => {
    const alpha = await join("alpha").until();
    const message = peerMessage({ content: "x".repeat(65_000) });
    const taken = Array.from({ length: 100 }).filter(() => alpha.member.send(message));
    expect(taken).toHaveLength(UNCONFIRMED_BYTES_MAX / 65_536);
    expect(alpha.member.problems.broker).toContain("full");
    await until(() => alpha.member.send(message));
  });

  test("a full broker is joined when it has room", async () => {
    await restart("max_connections: 1");
    const alpha = await join("alpha").until();
    const beta = await join("beta").until(/maximum connections/);
    alpha.member.close();
    expect((await beta.until()).member.send(peerMessage())).toBe(true);
  });

  test.each([
    ["authorization { user: desk, password: other }", /Authorization Violation/i],
    [`authorization { users: [{ ${USER}, permissions: { publish: "tradeswarm.*.*.beta" } }] }`, /for Publish/],
    [`authorization { users: [{ ${USER}, permissions: { subscribe: other } }] }`, /for Subscription/],
    ["max_payload: 1024", /max_payload of at least 66560, found 1024/],
  ])("refusal %# is named, and ends when the broker is put right", async (config, problem) => {
    await restart(config);
    const alpha = await join("alpha").until(problem);
    expect(alpha.member.problems.broker).not.toContain(PASSWORD);
    await restart(`authorization { users: [{ ${USER}, permissions: { publish: "tradeswarm.*.*.alpha" } }] }`);
    await alpha.until();
  });

  test("a token is accepted, and tls:// refuses a broker without TLS", async () => {
    await restart(`authorization { token: "${PASSWORD}" }`);
    await new TestMember(linkTo(nats.url.replace("desk:", "")), "alpha").until();
    const beta = await new TestMember(linkTo(nats.url.replace("nats:", "tls:")), "beta").until(/: .*tls/);
    expect(beta.member.send(peerMessage())).toBe(false);
  });

  test.each([
    ['INFO {"version":"1.0.0","max_payload":1048576}', /noEcho/],
    ["HTTP/1.1 400 Bad Request", /unexpected response/],
    [`INFO {"version":"9.0.0","proto":9}\r\n-ERR 'unknown field ${PASSWORD}'`, /unknown field \[secret\]/],
  ])("greeting %# of another version or protocol is named", async (greeting, problem) => {
    const server = createServer(
      (socket) =>
        void socket
          .on("error", () => undefined)
          .once("data", () => socket.end())
          .write(`${greeting}\r\n`),
    );
    await once(server.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => void server.close());
    const url = `nats://${PASSWORD}@127.0.0.1:${(server.address() as AddressInfo).port}`;
    const alpha = await new TestMember(linkTo(url), "alpha").until(problem);
    expect(alpha.member.send(peerMessage())).toBe(false);
  });
});
