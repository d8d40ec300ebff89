import { errorText } from "../../../core/errors.ts";
import type { DeskFolder } from "../../desk/desk-folder.ts";
import { readPairing } from "./pair-file.ts";
import { PairLink } from "./pair-link.ts";
import { greetingSchema } from "./pair-messages.ts";

const PATIENCE_MS = 1_000;

export interface PeerAnswer {
  /** The other host's name, if it leads. */
  readonly leader?: string | undefined;
  /** Why there is no answer. */
  readonly problem?: string;
}

/** Asks a desk's other host, if it has one, whether it leads. With `haltBy`, that host also latches a halt. */
export async function askPeer(folder: DeskFolder, { haltBy }: { haltBy?: string } = {}): Promise<PeerAnswer> {
  let link: PairLink | undefined;
  try {
    const pairing = readPairing(folder);
    if (pairing === undefined) return {};
    link = PairLink.connect(pairing.peer, { key: pairing.key, silenceMs: PATIENCE_MS });
    const { leads } = await link.receive(greetingSchema);
    if (haltBy !== undefined) {
      link.send({ halt: haltBy });
      await link.receive(greetingSchema);
    }
    return { leader: leads ? pairing.peer.host : undefined };
  } catch (error) {
    return { problem: errorText(error) };
  } finally {
    link?.close();
  }
}
