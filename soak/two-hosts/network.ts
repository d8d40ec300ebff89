import { execFileSync, spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";

/** The market runs in this process, whose namespace also routes between the others. */
const ADDRESSES = { market: "10.77.0.1", "desk-a": "10.77.0.2", "desk-b": "10.77.0.3", broker: "10.77.0.4" } as const;
export type HostName = keyof typeof ADDRESSES;

/** Flags of `unshare` for namespaces that end with their first process and leave nothing behind. */
export const PRIVATE: readonly string[] = ["--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"];

export function canMakeNamespaces(): boolean {
  return spawnSync("unshare", [...PRIVATE, "ip", "link", "add", "type", "veth"]).status === 0;
}

/** Gives each host a network namespace and a name. Call it only in `PRIVATE` namespaces. */
export function makeHosts(): void {
  if (process.pid !== 1) throw new Error("expected to be the first process of private namespaces");
  execFileSync("mount", ["-t", "tmpfs", "hosts", "/run"]);
  writeFileSync(
    "/run/hosts",
    Object.entries(ADDRESSES)
      .map(([name, address]) => `${address} ${name}\n`)
      .join(""),
  );
  execFileSync("mount", ["--bind", "/run/hosts", "/etc/hosts"]);
  writeFileSync("/proc/sys/net/ipv4/ip_forward", "1");
  const { market, ...others } = ADDRESSES;
  // Cuts must be looked up before local delivery, or they would not apply to the market.
  ip(["link set lo up", `address add ${market} dev lo`, "rule add pref 100 lookup local", "rule del pref 0"]);
  for (const [name, address] of Object.entries(others)) {
    ip([
      `netns add ${name}`,
      `link add name ${name} type veth peer name eth0 netns ${name}`,
      `link set ${name} up`,
      `route add ${address} dev ${name}`,
    ]);
    ip(
      [
        "link set lo up",
        "link set eth0 up",
        `address add ${address} dev eth0`,
        `route add default via ${market} dev eth0 onlink`,
      ],
      ["-n", name],
    );
  }
}

/** What goes before a command to run it on a host. */
export function on(host: HostName): readonly string[] {
  return ["nsenter", `--net=/run/netns/${host}`];
}

/** Silently drops all packets between a host and some others. @returns what mends the cut */
export function cut(host: HostName, others: readonly HostName[]): () => void {
  const rules = others
    .flatMap((other) => [
      [host, other],
      [other, host],
    ])
    .map(([from, to]) => `pref 10 from ${ADDRESSES[from]} to ${ADDRESSES[to]} ipproto tcp blackhole`);
  ip(rules.map((rule) => `rule add ${rule}`));
  return () => ip(rules.map((rule) => `rule del ${rule}`));
}

function ip(commands: readonly string[], flags: readonly string[] = []): void {
  execFileSync("ip", [...flags, "-batch", "-"], { input: `${commands.join("\n")}\n` });
}
