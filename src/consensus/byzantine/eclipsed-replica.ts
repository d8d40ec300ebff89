import type { Nanos } from "../../core/units.ts";
import type { Replica, ReplicaContext } from "../replica.ts";
import type { StreamletMessage } from "../streamlet/message.ts";
import { DeviantReplica } from "./deviant-replica.ts";

export interface Eclipse {
  readonly replicas: number;
  /** The replicas that control all of the victim's connections. */
  readonly eclipsers: ReadonlySet<number>;
  readonly fromNs: Nanos;
  readonly untilNs: Nanos;
}

/** An honest replica whose connections to others all end at eclipsers for a while. Clients still reach it. */
export function eclipsedReplica(honest: Replica<StreamletMessage>, eclipse: Eclipse): Replica<StreamletMessage> {
  const { replicas, eclipsers, fromNs, untilNs } = eclipse;
  const isOpen = ({ nowNs }: ReplicaContext<StreamletMessage>, other: number): boolean =>
    other >= replicas || eclipsers.has(other) || nowNs < fromNs || nowNs >= untilNs;
  const victim = new DeviantReplica(honest, {
    send(context, to, message) {
      if (isOpen(context, to)) context.send(to, message);
    },
  });
  return {
    onStart: (context) => victim.onStart(context),
    onMessage(context, from, message) {
      if (isOpen(context, from)) victim.onMessage(context, from, message);
    },
    onTimer: (context, tag) => victim.onTimer(context, tag),
  };
}
