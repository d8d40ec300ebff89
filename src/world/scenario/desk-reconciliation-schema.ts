import { z } from "zod";
import { CAUTIOUS_POLICY, RESOLUTIONS } from "../../desk/model/reconciliation.ts";

const resolution = z.enum(RESOLUTIONS);

/** Which side a desk trusts when a venue's account differs from its own. */
export const reconciliation = z
  .strictObject({
    fillMissed: resolution
      .default(CAUTIOUS_POLICY.fillMissed)
      .describe("Where the venue has a fill that never reached the desk"),
    fillNotAtVenue: resolution
      .default(CAUTIOUS_POLICY.fillNotAtVenue)
      .describe("Where the desk has a fill that the venue does not show"),
    orderNotOurs: resolution
      .default(CAUTIOUS_POLICY.orderNotOurs)
      .describe("Where an order rests that the desk does not know, or held to be done"),
    orderGone: resolution.default(CAUTIOUS_POLICY.orderGone).describe("Where an order of the desk's rests no more"),
    filledDiffers: resolution
      .default(CAUTIOUS_POLICY.filledDiffers)
      .describe("Where more or less is filled than the desk has fills for"),
    positionDiffers: resolution
      .default(CAUTIOUS_POLICY.positionDiffers)
      .describe("Where positions differ when all fills are booked"),
    balanceDiffers: resolution.default(CAUTIOUS_POLICY.balanceDiffers).describe("Where balances differ"),
  })
  .describe("Whether the venue is believed, or the desk halts there until a person has looked at it");
