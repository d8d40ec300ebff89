import { HEADLINE_NS } from "../../agents/headlines.ts";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import type { AlertName } from "../../desk/monitor/alert-kinds.ts";
import type { Incident } from "../summary/incident.ts";
import type { Summary } from "../summary/summary.ts";
import { moveText } from "./timeline-sections.ts";

/** Alerts that stop a desk from trading. */
const DESK_HALTS: ReadonlySet<string> = new Set<AlertName>([
  "killEngaged",
  "breakerTripped",
  "volatilityHalt",
  "lossLimitReached",
  "haltedByVenue",
  "haltedByWatcher",
  "reconciliationHalted",
  "journalFailing",
]);

/** A shaded stretch of the charts, in seconds since midnight. */
interface Shade {
  readonly kind: "halt" | "fault" | "headline";
  readonly from: number;
  readonly to: number;
  readonly label: string;
  /** Shown while the pointer is over it. */
  readonly text: string;
  /** The subjects of the charts that show it; all if undefined. */
  readonly subjects: readonly string[] | undefined;
}

export function shadesOf(summary: Summary): Shade[] {
  const { halts = [], faults = [], headlines = [], desks, instruments, startNs = 0, simulatedNs } = summary;
  const seconds = (ns: Nanos | null): number => (startNs + (ns ?? simulatedNs)) / NS_PER_SECOND;
  const subjectsOf = ({ venue, symbol }: Incident): string[] => [
    ...instruments
      .filter((each) => each.venue === venue && each.symbol === (symbol ?? each.symbol))
      .map((each) => `${each.symbol} at ${each.venue}`),
    ...desks.map(({ name }) => `desk ${name}`),
  ];
  const shade = (kind: Shade["kind"], incident: Incident, number: string): Shade => ({
    kind,
    from: seconds(incident.fromNs),
    to: seconds(incident.untilNs),
    label: `${number} ${incident.name}`,
    text: `${number} ${incident.cause} (hit: ${incident.hit.join(", ") || "nobody"})`,
    subjects: incident.venue === undefined ? undefined : subjectsOf(incident),
  });
  return [
    ...faults.map((fault, index) => shade("fault", fault, `F${index + 1}`)),
    ...halts.map((halt, index) => shade("halt", halt, `H${index + 1}`)),
    ...headlines.map(({ symbol, timeNs, percent }): Shade => ({
      kind: "headline",
      from: seconds(timeNs),
      to: seconds(timeNs + HEADLINE_NS),
      label: "headline",
      text: `a headline moved the value of ${symbol} ${moveText(percent)}`,
      subjects: instruments.filter((each) => each.symbol === symbol).map(({ venue }) => `${symbol} at ${venue}`),
    })),
    ...desks.flatMap(({ name, alerts }) =>
      alerts
        .filter(({ alert }) => DESK_HALTS.has(alert))
        .map(({ alert, subject, detail, sinceNs, endedNs }): Shade => ({
          kind: "halt",
          from: seconds(sinceNs),
          to: seconds(endedNs),
          label: alert,
          text: `${alert}, ${subject}: ${detail}`,
          subjects: [`desk ${name}`],
        })),
    ),
  ];
}
