// What a desk that an earlier release has run is told once, when its folder is taken forward.
import type { ChatService } from "../../desk/monitor/escalation.ts";
import { ChatNotices } from "../../live/alerts/chat-notices.ts";
import { kindOfName } from "../../model/venue-kind.ts";
import { isPythonFile } from "../../loading/python/python-modules.ts";
import { marginedAssets } from "../../world/scenario/described-instruments.ts";
import type { DeskSpec } from "../../world/scenario/desk-schema.ts";
import { brokerFilesOf } from "../../world/scenario/exchange-venues.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { titleOf } from "./desk-name.ts";

interface UpgradedDesk {
  readonly scenario: Scenario;
  readonly spec: DeskSpec;
  readonly isOnPaper: boolean;
}

interface Listeners {
  /** Begins the message in a chat. */
  readonly label: string;
  readonly chats: readonly ChatService[];
  readonly log: (text: string) => void;
}

const CHANGES: readonly (readonly [text: string, concerns: (desk: UpgradedDesk) => boolean])[] = [
  ["entries and plain closes stay within 5% of the price at the decision", () => true],
  ["kill no longer holds stops and hedges; only kill --all-orders does", () => true],
  ["resume ends one kill at a time", () => true],
  [
    "a strategy's contracts are closed when its own equity reaches the maintenance margin",
    (desk) => hasContracts(desk) && hasBudget(desk),
  ],
  [
    "a flatten leaves positions alone that were opened by hand, and entries against them are denied",
    (desk) => hasContracts(desk) && !desk.isOnPaper,
  ],
  ["dividends and other income of a contract count in its strategy's profit", hasContracts],
  [
    "stale own data or a member's stale column blocks the entries of the strategy that reads it",
    ({ spec }) => (spec.extraData ?? []).length > 0 || spec.swarm !== undefined,
  ],
  [
    "own numbers at regular times count from the end of their period, so take that period out of --extra-delay",
    ({ spec }) => (spec.extraData ?? []).length > 0,
  ],
  ["an entry of unknown fate is not sent again", isLiveAtBroker],
  ["after a jump in a share's price, exits wait up to 10 s for the broker to rule out a split", isLiveAtBroker],
  [
    "a Python strategy fails above 2 GiB of memory",
    ({ scenario }) => scenario.agents.some((group) => "file" in group && isPythonFile(group.file)),
  ],
  [
    "the guards in a member's own file hold, where they are stricter than the swarm's",
    ({ spec }) => spec.swarm !== undefined,
  ],
  ["resting orders meet the candles of the time in which the desk was away", ({ isOnPaper }) => isOnPaper],
  ["results are kept without --results", ({ scenario, isOnPaper }) => titleOf(scenario) === undefined && !isOnPaper],
  ["reading the dashboard needs the token, which its printed address has", () => true],
];

/** Says it in the log at once, and then in the chats. */
export async function tellChangedDefaults(desk: UpgradedDesk, { label, chats, log }: Listeners): Promise<void> {
  const changes = CHANGES.filter(([, concerns]) => concerns(desk)).map(([text]) => text);
  for (const change of changes) log(`changed default: ${change}`);
  await using notices = new ChatNotices([...new Set(chats)], log);
  notices.tell([`${label}: these defaults have changed with this release:`, ...changes].join("\n- "));
}

function hasContracts({ scenario }: UpgradedDesk): boolean {
  const hasPerpetuals = scenario.venues.some(({ exchange = "" }) => kindOfName(exchange) === "contract");
  return hasPerpetuals || marginedAssets(scenario).size > 0;
}

function hasBudget({ spec }: UpgradedDesk): boolean {
  return [spec, ...spec.strategies].some(({ budget }) => budget !== undefined);
}

function isLiveAtBroker({ scenario, isOnPaper }: UpgradedDesk): boolean {
  if (isOnPaper) return false;
  return brokerFilesOf(scenario).length > 0 || scenario.venues.some(({ exchange }) => exchange === "fix");
}
