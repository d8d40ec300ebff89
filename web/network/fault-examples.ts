import { placeText } from "../../src/network/geography/place-text.ts";
import type { Moment } from "../../src/runs/dashboard/state.ts";

type Example = readonly [title: string, command: string];

/** A command for each kind of fault that this run can have, with its own places and actors. */
export function faultExamples({ network, ledger, desks, agents }: Moment): Example[] {
  const link = network?.links.at(0);
  const actor = ledger?.leader ?? ledger?.replicas.at(0)?.name ?? agents.find(({ desk }) => desk === null)?.name;
  const desk = desks.at(0)?.name;
  return [
    ...(link === undefined ? [] : linkExamples(placeText(link.from), placeText(link.to))),
    ...(actor === undefined ? [] : actorExamples(actor)),
    ...(desk === undefined ? [] : [["Fill a desk’s disk", `diskFull ${desk} for 30s`] as const]),
    ["End all faults", "heal"],
  ];
}

function linkExamples(from: string, to: string): Example[] {
  const link = `${from}–${to}`;
  return [
    ["Cut a link", `cut ${link} for 30s`],
    ["Cut one direction", `oneWay ${from} to ${to} for 30s`],
    ["Cut again and again", `flap ${link} down 2s up 3s for 30s`],
    ["Hold packets back", `clog ${link} for 30s`],
    ["Narrow a link", `collapse ${link} bandwidth 1Mbit for 30s`],
    ["Repeat packets", `replay ${link} probability 0.5 after 1s for 30s`],
    ["Split the network", `split ${from} | ${to} for 30s`],
    ["Cut a place off", `isolate ${to} for 30s`],
  ];
}

function actorExamples(actor: string): Example[] {
  return [
    ["Crash", `crash ${actor} for 30s`],
    ["Pause", `pause ${actor} for 30s`],
    ["Slow down", `slowDown ${actor} factor 10 for 30s`],
    ["Set a clock wrong", `skew ${actor} ahead 1s for 30s`],
  ];
}
