import { execFileSync, spawn, spawnSync } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { devNull } from "node:os";
import { join } from "node:path";
import { parseEnv } from "node:util";
import { validate } from "dockerfile-utils";
import { expect, onTestFinished, test } from "vitest";
import { parseAllDocuments } from "yaml";

import { createProgram } from "../../src/cli/program.ts";
import { keyOf } from "../../src/live/session/handshake.ts";
import { ROOT, Workplace } from "../e2e/command-line.ts";
import { until } from "../fleet/servers.ts";
import { describeWithPrograms } from "../programs.ts";
import { freePort } from "./running-prometheus.ts";

const OPS = join(ROOT, "ops");
const place = new Workplace();
const KUBERNETES = {
  etcd: "micromamba install etcd",
  "kube-apiserver": "micromamba install kubernetes-server",
  kubectl: "micromamba install kubernetes-client",
};

interface Container {
  readonly image: string;
  readonly args: string[];
}

interface Resource {
  readonly spec?: { template?: { spec: { containers: Container[]; initContainers?: Container[] } } };
}

test("the Dockerfile is valid", () => {
  const text = readFileSync(join(OPS, "Dockerfile"), "utf8");
  expect(validate(text)).toEqual([]);
  expect(validate(text.replace("--from", "--form"))).toHaveLength(1);
});

describeWithPrograms({ "systemd-analyze": "apt-get install systemd" }, "the systemd units", () => {
  test.each(["desk", "watch"])("systemd accepts tradeswarm-%s@, and tradeswarm its command", (unit) => {
    const name = `tradeswarm-${unit}@.service`;
    const text = readFileSync(join(OPS, "systemd", name), "utf8");
    const verify = (content: string): unknown =>
      spawnSync("systemd-analyze", ["verify", place.file(place.write(name, content))], { encoding: "utf8" });
    expect(verify(text.replace("on-failure", "sometimes"))).toHaveProperty(
      "stderr",
      expect.stringContaining("sometimes"),
    );
    expect(verify(text)).toMatchObject({ status: 0, stderr: "" });
    expect(unknownOptions(/env tradeswarm (.*)/.exec(text)?.[1].split(" ") ?? [])).toEqual([]);
  });
});

describeWithPrograms(KUBERNETES, "the Kubernetes manifests", () => {
  test("an API server accepts them under the restricted profile, and tradeswarm their commands", async () => {
    const kubectl = await startApiServer();
    const text = kubectl("kustomize kubernetes");
    const apply = "apply --validate=strict --warnings-as-errors -f -";
    expect(kubectl(apply, text)).toContain("poddisruptionbudget.policy/desk created");
    expect(() => kubectl(apply, text.replace("livenessProbe", "lifeProbe"))).toThrow("unknown field");
    expect(() => kubectl(apply, text.replace("NonRoot: true", "NonRoot: false"))).toThrow("PodSecurity");

    const made = execFileSync("sh", [join(OPS, "make-secrets.sh")], { encoding: "utf8" });
    kubectl(
      `-n tradeswarm create secret generic tradeswarm --from-env-file=${place.file(place.write("secrets", made))}`,
    );
    const secrets = parseEnv(made);
    const wanted = Array.from(text.matchAll(/secretKeyRef:\s+key: (\w+)/g), ([, key]) => key);
    expect(new Set(wanted)).toEqual(new Set(Object.keys(secrets)));
    expect(secrets["TRADESWARM_KEY"]).toBe(keyOf(secrets["TRADESWARM_SECRET"] ?? "", "alpha"));

    const own = parseAllDocuments(text)
      .flatMap((document) => (document.toJS() as Resource).spec?.template?.spec ?? [])
      .flatMap(({ containers, initContainers = [] }) => containers.concat(initContainers))
      .filter(({ image }) => image.includes("tradeswarm"));
    expect(own.map(({ args }) => unknownOptions(args))).toEqual([[], [], []]);
  });
});

function unknownOptions([name, ...args]: readonly string[]): string[] | undefined {
  const command = createProgram(() => undefined).commands.find((each) => each.name() === name);
  return command?.parseOptions(args).unknown;
}

/** Starts a control plane without nodes on loopback. @returns a kubectl that knows no other cluster */
async function startApiServer(): Promise<(line: string, input?: string) => string> {
  const [client, peer, port] = await Promise.all([freePort(), freePort(), freePort()]);
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  place.write("key.pem", privateKey.export({ type: "sec1", format: "pem" }));
  const token = crypto.randomUUID();
  place.write("tokens.csv", `${token},admin,1,system:masters\n`);
  const [etcd, peerUrl] = [client, peer].map((each) => `http://127.0.0.1:${each}`);
  for (const line of [
    `etcd --listen-client-urls=${etcd} --advertise-client-urls=${etcd} --listen-peer-urls=${peerUrl}
      --initial-advertise-peer-urls=${peerUrl} --initial-cluster=default=${peerUrl} --unsafe-no-fsync`,
    `kube-apiserver --etcd-servers=${etcd} --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --secure-port=${port}
      --endpoint-reconciler-type=none --cert-dir=. --token-auth-file=tokens.csv --service-account-issuer=test
      --service-account-key-file=key.pem --service-account-signing-key-file=key.pem`,
  ]) {
    const [program, ...args] = line.split(/\s+/);
    const child = spawn(program, args, { cwd: place.path, stdio: "ignore" });
    onTestFinished(async () => void (child.kill("SIGKILL") && (await once(child, "exit"))));
  }
  const flags = [
    `--kubeconfig=${devNull}`,
    `--server=https://127.0.0.1:${port}`,
    `--token=${token}`,
    `--certificate-authority=${place.file("apiserver.crt")}`,
    `--cache-dir=${place.file("cache")}`,
  ];
  await until(() => spawnSync("kubectl", [...flags, "get", "--raw=/readyz"]).status === 0);
  return (line, input = "") =>
    execFileSync("kubectl", [...flags, ...line.split(" ")], { cwd: OPS, input, encoding: "utf8", stdio: "pipe" });
}
