import type { Subject } from "./trial.ts";
import { journalSubject } from "./journal/journal-trial.ts";
import { networkSubject } from "./network/network-trial.ts";
import { miningSubject } from "./proof-of-work/mining-trial.ts";
import { raftSubject } from "./raft/raft-trial.ts";
import { streamletSubject } from "./streamlet/streamlet-trial.ts";

/** Everything that the soak can test, by name. */
export const SUBJECTS: readonly Subject[] = [
  raftSubject,
  streamletSubject,
  miningSubject,
  journalSubject,
  networkSubject,
];

export function subjectOf(name: string): Subject {
  const subject = SUBJECTS.find((candidate) => candidate.name === name);
  if (subject === undefined) throw new Error(`the soak knows no protocol "${name}"`);
  return subject;
}
