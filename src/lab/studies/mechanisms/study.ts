import type { ActivityOptions } from "../../../agents/activity.ts";
import type { ReportTable } from "../../../results/report/table.ts";
import type { Scenario } from "../../../world/scenario/schema.ts";
import { measuresOf } from "../../realism/days.ts";
import { FACTS, FACT_PURCHASES } from "../../realism/facts.ts";
import { measureDay, withoutImpact } from "../../realism/impact.ts";
import { isInBand, namesWith, scoresOf } from "../../realism/scorecard.ts";
import { loadSubject } from "../../realism/simulated-day.ts";
import type { Arm, Samples, Study } from "../../study/study.ts";
import { defineStudy } from "../../study/study.ts";
import { NS_PER_DAY, NS_PER_SECOND } from "../../../core/units.ts";

/** Changes to the default scenario: to its activity, and to the parameters of groups by name. */
interface Omission {
  /** Runs with a buyer double the cost, so only arms that change liquidity make them. */
  readonly hasImpact?: true;
  readonly activity?: Partial<ActivityOptions>;
  readonly groups?: Readonly<Record<string, Readonly<Record<string, number>>>>;
}

const ARMS: readonly Arm<Omission>[] = [
  { name: "all", label: "everything", treatment: { hasImpact: true } },
  { name: "pattern", label: "no daily pattern", treatment: { activity: { rush: 0, overnightNews: 0 } } },
  { name: "bursts", label: "no random activity", treatment: { activity: { bursts: 0, waves: 0 } } },
  { name: "headlines", label: "no headlines", treatment: { activity: { headlines: undefined } } },
  // More decisions keep the number of orders about the same.
  {
    name: "splitting",
    label: "no quick splitting",
    treatment: { groups: { investor: { slicesMax: 1, meanInterval: 5.5 * NS_PER_SECOND } } },
  },
  {
    name: "fund",
    label: "no slow splitting",
    treatment: { groups: { fund: { slicesMax: 1, typicalLots: 5 } } },
  },
  {
    name: "informed",
    label: "no informed flow",
    treatment: { groups: { investor: { informedShare: 0 }, fund: { informedShare: 0 } } },
  },
  // The line meets the root at about 2 % of the day's volume.
  {
    name: "lean",
    label: "a linear lean",
    treatment: { hasImpact: true, groups: { maker: { leanExponent: 1, leanTicks: 2.8 } } },
  },
  {
    name: "value",
    label: "no value traders",
    treatment: { hasImpact: true, groups: { value: { meanInterval: 1e6 * NS_PER_DAY } } },
  },
];

export const mechanisms: Study = defineStudy({
  name: "mechanisms",
  question: "Which mechanism of the default market gives which stylised fact?",
  design: "The scorecard of the default scenario, with one mechanism left out at a time, on the same seeds.",
  seedCount: 8,
  parameters: {},
  arms: ARMS,
  measures: measuresOf(FACT_PURCHASES),
  charts: [],
  tables: (samples) => [tableOf(samples)],
  runArm: async ({ seed, treatment }) => {
    const subject = await loadSubject(seed);
    const purchases = treatment.hasImpact === true ? FACT_PURCHASES : [];
    const found = await measureDay({ ...subject, scenario: omit(subject.scenario, treatment) }, purchases);
    return { ...withoutImpact(FACT_PURCHASES), ...found };
  },
  find: ({ samples }) => {
    const held = namesWith(scoresOf(samples["all"]), "yes");
    return ARMS.slice(1).map(({ name, label }) => {
      const lost = namesWith(scoresOf(samples[name]), "no").filter((fact) => held.includes(fact));
      return lost.length === 0 ? `With ${label}, no fact is lost.` : `Lost with ${label}: ${lost.join(", ")}.`;
    });
  },
});

function omit(scenario: Scenario, { activity, groups }: Omission): Scenario {
  const copy = structuredClone(scenario);
  Object.assign(copy.fundamentals[0].activity ?? {}, activity);
  for (const { name, parameters } of copy.population) Object.assign(parameters, groups?.[name]);
  return copy;
}

function tableOf(samples: Samples): ReportTable {
  const columns = ARMS.map(({ name }) => scoresOf(samples[name]));
  const rows = FACTS.flatMap(({ name, bands }, fact) =>
    bands.map((band, place) => {
      const means = columns.map((scores) => scores[fact].found[place].mean);
      const cells = means.map((mean) =>
        Number.isNaN(mean) ? "-" : `${mean.toFixed(2)}${isInBand(band, mean) ? "" : " !"}`,
      );
      return [place === 0 ? name : "", band.label, ...cells];
    }),
  );
  return {
    title: "Means (! out of band, - not measured)",
    head: ["fact", "statistic", ...ARMS.map(({ label }) => label)],
    rows,
    align: "left",
  };
}
