import { PeerDirectory } from "../../agents/peers/peer-directory.ts";
import type { Finding } from "./finding.ts";
import { groupsOf, venueNameOf } from "./groups.ts";
import { hint, isAgentOf } from "./name-checks.ts";
import type { GroupSpec, Scenario } from "./schema.ts";
import { MEMBERS_MAX } from "../../agents/peers/coalition/shapley.ts";
import { SCREENED_PEERS_MAX } from "../../agents/peers/distrust/peer-screen.ts";

/** A peer group needs a name of its own, and members that exist. */
export function checkPeers(scenario: Scenario): Finding[] {
  const groups = groupsOf(scenario).map(({ spec }) => spec);
  const names = groups.map(({ name }) => name);
  const directory = new PeerDirectory(groups);
  const exists = (name: string): boolean => directory.hostOf(name) !== undefined || names.includes(name);
  const findings: Finding[] = [];
  for (const [name, members] of Object.entries(scenario.peers?.groups ?? {})) {
    const path = ["peers", "groups", name];
    if (exists(name)) findings.push({ path, message: `expected another name: an agent or group is called ${name}` });
    for (const [index, member] of members.entries()) {
      if (exists(member)) continue;
      findings.push({ path: [...path, index], message: `there is no agent or group ${member}${hint(member, names)}` });
    }
  }
  return findings.length > 0 ? findings : checkPartners(scenario, groups);
}

/** By kind of agent: the parameter that names its peers, and how many they may be. */
const PARTNERS: Readonly<Partial<Record<string, readonly [parameter: string, max: number]>>> = {
  coalitionMember: ["coalition", MEMBERS_MAX],
  signalBuyer: ["brokers", Infinity],
  informant: ["audience", Infinity],
  peerFollower: ["informants", SCREENED_PEERS_MAX],
};

/** The swarm's agents need peers that exist, and that count prices and rounds as they do. */
function checkPartners(scenario: Scenario, groups: readonly GroupSpec[]): Finding[] {
  const lists = scenario.peers?.groups ?? {};
  const directory = new PeerDirectory(groups, lists);
  const names = [...groups.map(({ name }) => name), ...Object.keys(lists)];
  return scenario.population.flatMap((spec, index) => {
    const partners = PARTNERS[spec.kind];
    if (partners === undefined) return [];
    const [parameter, max] = partners;
    const name = String(spec.parameters[parameter]);
    const members = directory.members(name);
    const found = (message: string): Finding[] => [{ path: ["population", index, "parameters", parameter], message }];
    if (members.length === 0) return found(`there is no agent or group ${name}${hint(name, names)}`);
    if (members.length > max) return found(`expected at most ${max} agents in ${name}, found ${members.length}`);
    const outsider = directory
      .members(spec.name)
      .find((own) => spec.kind === "coalitionMember" && !members.includes(own));
    if (outsider !== undefined) return found(`expected ${outsider} among the members of ${name}`);
    const own = gridOf(scenario, spec);
    for (const other of scenario.population.filter((group) => members.some((member) => isAgentOf(group, member)))) {
      const grid = gridOf(scenario, other);
      if (grid !== own) return found(`expected ${other.name} to trade ${own}, found ${grid}`);
      if (other.kind === "informant" && other.parameters["interval"] !== spec.parameters["interval"])
        return found(`expected ${other.name} to have the same interval as ${spec.name}`);
    }
    return [];
  });
}

function gridOf(scenario: Scenario, spec: GroupSpec): string {
  const venue = scenario.venues.find(({ name }) => name === venueNameOf(scenario, spec));
  const listed = venue?.instruments.find(({ symbol }) => symbol === (spec.symbol ?? symbol));
  if (listed === undefined) return "no instrument";
  return `${listed.base}/${listed.quote} in ticks of ${Number(listed.tick)} and lots of ${Number(listed.lot)}`;
}
