import { z } from "zod";
import { defaultInformationBrokerParameters, informationBroker } from "../agents/peers/brokers/information-broker.ts";
import { defaultSignalBuyerParameters, signalBuyer } from "../agents/peers/brokers/signal-buyer.ts";
import { coalitionMember, defaultCoalitionParameters } from "../agents/peers/coalition/coalition-member.ts";
import { defaultInformantParameters, informant } from "../agents/peers/distrust/informant.ts";
import { defaultPeerFollowerParameters, peerFollower } from "../agents/peers/distrust/peer-follower.ts";
import { MISCONDUCTS } from "../agents/peers/distrust/peer-screen.ts";
import type { PopulationKind } from "./describe-kind.ts";
import { describeKind, lots, ticks } from "./describe-kind.ts";
import { duration, name, positiveDuration, probability } from "./scenario/fields.ts";

const deviation = z.number().positive().max(1e6);
const agents = z.int().min(0).max(1_000_000);
const stake = z.int().min(1).max(1e9);
const sigmaTicksPerSqrtNs = z.number().positive().max(1).describe("The volatility that it assumes");
const sizeLots = lots.describe("The position that it takes");

/** Agents that work with their peers. */
export const SWARM_KINDS: readonly PopulationKind[] = [
  describeKind({
    kind: "coalitionMember",
    fields: {
      coalition: name.describe("The group of all members, twelve at most"),
      interval: positiveDuration.describe("Time between two offers, and between two members' turns to propose"),
      expiry: positiveDuration.describe("Time to agree on a deal, and again to report on it"),
      dealLotsMax: lots.describe("The most that a deal buys, and so the most that it can leave open"),
      positionLotsMax: lots.describe("The position to either side at which it stops"),
      feeTicks: ticks.describe("What a lot costs it in fees"),
      defectChance: probability.describe("How often it agrees, and then neither trades nor reports"),
    },
    defaults: defaultCoalitionParameters,
    readOnce: ["coalition"],
    create: coalitionMember,
  }),
  describeKind({
    kind: "informationBroker",
    fields: {
      newsDelay: duration.describe("How late it learns the value"),
      sigmaTicksPerSqrtNs,
      noiseTicks: deviation.describe("How far it expects the price to stray from the value"),
      boldness: z.number().min(-100).max(100).describe("Factor on the log odds that it reports; 1 is truthful"),
      stakeMax: stake.describe("The most that it pays for a lost round, in ticks times lots"),
    },
    defaults: defaultInformationBrokerParameters,
    create: informationBroker,
  }),
  describeKind({
    kind: "signalBuyer",
    fields: {
      brokers: name.describe("The group that it buys from"),
      interval: positiveDuration.describe("Length of a round, and horizon of the forecasts"),
      stake: stake.describe("The most that it pays in a round, in ticks times lots"),
      brokerStake: stake.describe("The most that a broker gains or loses in a round"),
      sigmaTicksPerSqrtNs,
      edge: probability.describe("It trades when the brokers' median probability is this far from its own"),
      sizeLots,
    },
    defaults: defaultSignalBuyerParameters,
    readOnce: ["brokers"],
    create: signalBuyer,
  }),
  describeKind({
    kind: "informant",
    fields: {
      audience: name.describe("The agent or group that it informs; copies must be part of it"),
      interval: positiveDuration.describe("Length of a round"),
      noiseTicks: deviation.describe("Standard deviation of its estimates"),
      dishonest: agents.describe("How many of the group cheat"),
      misconduct: z.enum(MISCONDUCTS).describe("How they cheat"),
      lieTicks: ticks.describe("Size of a lie"),
    },
    defaults: defaultInformantParameters,
    create: informant,
  }),
  describeKind({
    kind: "peerFollower",
    fields: {
      informants: name.describe("The group that it listens to, 200 at most"),
      interval: positiveDuration.describe("Length of a round, the same as its informants'"),
      rule: z.enum(["mean", "median", "trimmedMean"]).describe("How it aggregates estimates"),
      liarsMax: agents.describe(
        "The robust rules need more than twice as many estimates; trimmedMean drops so many at each end",
      ),
      screens: z.boolean().describe("Whether it tests its informants, and ignores those it accuses"),
      toleranceTicks: deviation.describe("How far apart honest estimates may be: about four standard deviations"),
      sizeLots,
    },
    defaults: defaultPeerFollowerParameters,
    readOnce: ["informants", "screens", "toleranceTicks"],
    create: peerFollower,
  }),
];
