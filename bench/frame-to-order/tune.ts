// A short run of the benchmark, for work on the order path. Usage: node bench/frame-to-order/tune.ts [OPTIONS] [SUBJECT...]
// A subject is bare, bare-socket, nautilus, plain or maker; plain@FOLDER runs another checkout. The default is `bare plain`.
//   --seconds 7, --warm 200, --lone 0   how long to measure, and how many orders warm up or stand alone
//   --node=FLAG, --live=FLAG            one more flag for the desk's Node, or for `tradeswarm live`; may be repeated
//   --spot                              at the spot market
//   --verbose                           print what the subjects have said
import { loadavg } from "node:os";
import { parseArgs } from "node:util";
import { race } from "./frame-to-order.ts";
import { bareClient, desk, nautilusTrader, type Subject } from "./subjects.ts";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seconds: { type: "string", default: "7" },
    warm: { type: "string", default: "200" },
    lone: { type: "string", default: "0" },
    node: { type: "string", multiple: true },
    live: { type: "string", multiple: true },
    spot: { type: "boolean", default: false },
    verbose: { type: "boolean", default: false },
  },
});

const results = await race({
  subjects: (positionals.length > 0 ? positionals : ["bare", "plain"]).map(subjectOf),
  product: values.spot ? "spot" : "usdm",
  loneOrders: numberOf("lone"),
  warmingOrders: numberOf("warm"),
  seconds: numberOf("seconds"),
  onEnd: ({ said }) => values.verbose && process.stderr.write(said),
});
const lines = [`load ${loadavg()[0].toFixed(1)}; times in ms, ratios to the first`];
lines.push(["p25", "median", "p99", "x p25", "x median", "samples"].map((head) => head.padStart(9)).join(""));
for (const phase of ["steady", "lone"] as const)
  for (const { name, [phase]: figures } of results) {
    const { p25, median, p99, samples, ways } = figures;
    if (samples === 0) continue;
    const first = results[0][phase];
    const cells = [p25, median, p99, p25 / first.p25, median / first.median].map((value) => value.toFixed(2));
    lines.push(`${[...cells, String(samples)].map((cell) => cell.padStart(9)).join("")}  ${phase}: ${name} (${ways})`);
  }
process.stdout.write(`${lines.join("\n")}\n`);

function subjectOf(word: string): Subject {
  const [name, checkout] = word.split("@");
  if (name === "plain" || name === "maker")
    return desk(name, { checkout, nodeFlags: values.node, liveFlags: values.live });
  if (word === "bare" || word === "bare-socket") return bareClient(word === "bare" ? "http" : "socket");
  if (word !== "nautilus") throw new Error(`expected bare, bare-socket, nautilus, plain or maker, found ${word}`);
  const peer = values.spot ? undefined : nautilusTrader();
  if (peer === undefined) throw new Error("NautilusTrader must be installed for python3, and runs at USD-M only");
  return peer;
}

function numberOf(option: "seconds" | "warm" | "lone"): number {
  const value = Number(values[option]);
  if (!(value >= 0)) throw new Error(`--${option}: expected a number, found ${values[option]}`);
  return value;
}
