import { z } from "zod";

/** Version 2 charges what is left at an episode's end the cost of trading it. Version 1 values it at the mid or the close. */
export const rewardVersion = z.literal([1, 2]).default(2);
export type RewardVersion = z.output<typeof rewardVersion>;

/** The version of a policy whose file names none. */
export const FIRST_REWARDS: RewardVersion = 1;
