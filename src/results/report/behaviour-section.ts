import { NS_PER_SECOND } from "../../core/units.ts";
import type { BehaviourSummary, GroupBehaviour } from "../behaviour/behaviour.ts";
import { STYLES } from "../behaviour/profile.ts";
import { countText, grouped } from "../../core/grouped.ts";
import type { SummarySection } from "./summary-section.ts";
import { timeText } from "./summary-section.ts";
import type { TextTable } from "./table.ts";

const LEGEND = [
  ["aggressiveness", "the share of its lots that took liquidity"],
  ["crowding", "from -1, against what others have just done, to 1, with them"],
  ["chasing", "from -1, against the price's recent move, to 1, with it"],
];

export function behaviourSections(behaviour: BehaviourSummary | undefined): readonly SummarySection[] {
  if (behaviour === undefined || behaviour.groups.length === 0) return [];
  const { groups, reactions } = behaviour;
  const styles = STYLES.flatMap((style) => {
    const members = groups.flatMap(({ name, styles: { [style]: count } }) =>
      count ? `${name} (${countText(count)})` : [],
    );
    return members.length === 0 ? [] : [[style, members.join(", ")]];
  });
  const follows = reactions.map(({ follower, leader, after, before, meanDelayNs, sameSideShare }) => [
    `${follower} follows ${leader}`,
    countText(after),
    countText(before),
    timeText(meanDelayNs),
    percent(sameSideShare),
  ]);
  const tables: TextTable[] = [
    {
      head: ["", "fills", "turnover", "holding time", "aggressiveness", "crowding", "chasing"],
      rows: groups.map(groupRow),
    },
    { head: [], rows: LEGEND, align: "left" },
    { head: ["style", "agents"], rows: styles, align: "left" },
    follows.length === 0
      ? { head: ["who reacts to whom"], rows: [["No group follows another more often than chance explains."]] }
      : { head: ["who reacts to whom", "right after", "right before", "mean delay", "same side"], rows: follows },
  ];
  return [{ title: "Behaviour", tables }];
}

function groupRow({ name, fills, turnover, holdingNs, aggressiveness, crowding, chasing }: GroupBehaviour): string[] {
  const amounts = Object.entries(turnover).map(
    ([asset, amount]) => `${grouped(amount.toFixed(amount < 100 ? 4 : 0))} ${asset}`,
  );
  const held =
    holdingNs === null
      ? "-"
      : timeText(holdingNs < 10 * NS_PER_SECOND ? holdingNs : holdingNs - (holdingNs % NS_PER_SECOND));
  const scores = [crowding, chasing].map((score) =>
    score === null ? "-" : (Math.round(100 * score) / 100).toFixed(2),
  );
  return [name, countText(fills), amounts.join(", "), held, percent(aggressiveness), ...scores];
}

function percent(share: number): string {
  return `${(100 * share).toFixed(0)} %`;
}
