import type { DashboardState } from "../../src/runs/dashboard/state.ts";
import type { Update } from "../../src/runs/dashboard/protocol.ts";
import { reduce } from "../../src/runs/dashboard/reduce.ts";
import { roundMoneyFor } from "../format.ts";
import { nameMembersOf } from "../member-names.ts";

export interface Connection {
  readonly live?: DashboardState;
  readonly isOffline: boolean;
  /** Wall time of the last update. */
  readonly receivedMs: number;
}

export const UNCONNECTED: Connection = { isOffline: false, receivedMs: 0 };

const RETRY_MS = 1_000;

/** Follows the present. A new connection starts from a snapshot, since the port may now serve another run. */
export function followStream(publish: (connection: Connection) => void, before = UNCONNECTED): void {
  const source = new EventSource("api/stream");
  let latest = before;
  let live: DashboardState | undefined;
  const reconnect = (): void => {
    source.close();
    publish({ ...latest, isOffline: true });
    setTimeout(() => followStream(publish, latest), RETRY_MS);
  };
  source.addEventListener("error", reconnect);
  source.addEventListener("message", ({ data }: MessageEvent<string>) => {
    try {
      const sentMs = live?.status.sentMs;
      live = reduce(live, JSON.parse(data) as Update);
      if (live.run !== latest.live?.run) roundMoneyFor(live.run);
      if (live.run !== latest.live?.run || live.now.agents.length !== latest.live.now.agents.length)
        nameMembersOf(live.now);
      // The server repeats the last values of a desk that hangs.
      latest = { live, isOffline: false, receivedMs: live.status.sentMs === sentMs ? latest.receivedMs : Date.now() };
      publish(latest);
    } catch (error) {
      reconnect();
      throw error;
    }
  });
}
