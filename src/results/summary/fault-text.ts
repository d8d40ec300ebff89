import { formatDuration } from "../../core/duration.ts";
import type { NetworkFault } from "../../network/faults/fault.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { actorsByGroup, shortened } from "./actors-text.ts";

/** A fault in a line: its kind, what it acts on, and how. */
export function faultText(scenario: Scenario, fault: NetworkFault): string {
  const targets = [
    ...("links" in fault ? fault.links.map((pair) => pair.join("–")) : []),
    ...("places" in fault ? fault.places : []),
    ...("actors" in fault ? actorsByGroup(scenario, fault.actors) : []),
  ];
  const text = `${fault.kind} ${list(targets)}`;
  switch (fault.kind) {
    case "split":
      return `split ${fault.sides.map(list).join(" | ")}`;
    case "oneWay":
      return `oneWay cut from ${list(fault.from)} to ${list(fault.to)}`;
    case "flap":
      return `${text}: ${formatDuration(fault.downNs)} down, ${formatDuration(fault.upNs)} up`;
    case "clog":
      return `${text}: packets are held back`;
    case "collapse":
      return `${text} to ${fault.bandwidthBps / 1000} kbit/s`;
    case "replay":
      return `${text}: packets come again after ${formatDuration(fault.afterNs)} with probability ${fault.probability}`;
    case "slowDown":
      return `${text} by a factor of ${fault.factor}`;
    case "skew":
      return `${text}: ${formatDuration(Math.abs(fault.offsetNs))} ${fault.offsetNs < 0 ? "behind" : "ahead"}, drift ${fault.driftPpm} ppm`;
    default:
      return text;
  }
}

function list(names: readonly string[]): string {
  return shortened(names).join(", ");
}
