import { setTimeout as sleep } from "node:timers/promises";
import {
  AccountEndWord,
  AccountOrderWord,
  AccountPositionWord,
  RequestAccountWord,
} from "../../model/account-query.ts";
import { EVERY_INSTRUMENT, writeOwnerCommand } from "../../model/command.ts";
import { RECORD_WORDS, RecordKind } from "../../model/record.ts";
import type { OpenedSession } from "../session/open-session.ts";
import { RecordChannel } from "../session/record-channel.ts";

/** What rested at a speed bump comes to the book after a cancel, so the venue is asked again until twice nothing rests. */
const CLEAR_ANSWERS = 2;
const PAUSE_MS = 50;
const ANSWER_MS = 2_000;

/** A venue's account report after everything was canceled. */
export interface CanceledAccount {
  /** When the first cancel was given to the operating system: `performance.now`. */
  readonly canceledMs: number;
  /** Orders that still rest; undefined if the venue did not answer. */
  readonly resting: number | undefined;
  /** By instrument's number at the venue: lots held, where there are any. */
  readonly positions: ReadonlyMap<number, number>;
}

interface Answer {
  readonly orders: number;
  readonly positions: ReadonlyMap<number, number>;
}

/** Cancels everything of an account over a session of its own, makes sure that it is gone, and ends the session. */
export async function cancelEverything({ socket }: OpenedSession): Promise<CanceledAccount> {
  const received: Int32Array[] = [];
  let wake: () => void = () => undefined;
  const channel = new RecordChannel(socket, {
    onRecords: (records) => {
      received.push(records);
      if (records[0] === RecordKind.accountEnd) wake();
    },
    onClosed: () => wake(),
  });
  const ask = async (request: number): Promise<Answer | undefined> => {
    const answered = new Promise<void>((resolve) => (wake = resolve));
    channel.send(cancelAll(), 1);
    channel.send(accountRequest(request), 1);
    await Promise.race([answered, sleep(ANSWER_MS, undefined, { ref: false })]);
    return answerTo(request, received);
  };
  let answer: Answer | undefined;
  const first = ask(1);
  const canceledMs = performance.now();
  let clear = 0;
  const untilMs = canceledMs + ANSWER_MS;
  for (let request = 1; clear < CLEAR_ANSWERS && performance.now() < untilMs && channel.isOpen; request++) {
    answer = await (request === 1 ? first : ask(request));
    clear = answer?.orders === 0 ? clear + 1 : 0;
    await sleep(PAUSE_MS);
  }
  channel.end("everything is canceled");
  return { canceledMs, resting: answer?.orders, positions: answer?.positions ?? new Map() };
}

/** An answer of which a record is missing is none. */
function answerTo(request: number, received: readonly Int32Array[]): Answer | undefined {
  const kinds = [
    RecordKind.accountOrder,
    RecordKind.accountFill,
    RecordKind.accountPosition,
    RecordKind.accountBalance,
  ];
  const parts = received.filter(
    (record) => kinds.some((kind) => kind === record[0]) && record[AccountOrderWord.request] === request,
  );
  const end = received.find(
    (record) => record[0] === RecordKind.accountEnd && record[AccountEndWord.request] === request,
  );
  if (end?.[AccountEndWord.records] !== parts.length) return undefined;
  const held = parts.filter(
    (record) => record[0] === RecordKind.accountPosition && record[AccountPositionWord.lots] !== 0,
  );
  return {
    orders: parts.filter(([kind]) => kind === RecordKind.accountOrder).length,
    positions: new Map(
      held.map((record) => [record[AccountPositionWord.instrument], record[AccountPositionWord.lots]]),
    ),
  };
}

/** The command that cancels all orders of a session's account. */
export function cancelAll(): Int32Array {
  const words = new Int32Array(RECORD_WORDS);
  writeOwnerCommand(words, 0, { kind: RecordKind.cancelAllOrders, instrument: EVERY_INSTRUMENT, owner: 0 });
  return words;
}

function accountRequest(request: number): Int32Array {
  const words = new Int32Array(RECORD_WORDS);
  words[0] = RecordKind.requestAccount;
  words[RequestAccountWord.request] = request;
  // Fills do not matter here.
  new Float64Array(words.buffer)[RequestAccountWord.fillsSinceNs >> 1] = Number.MAX_SAFE_INTEGER;
  return words;
}

/** Orders that were left resting on purpose: stops, and those of other people. */
export type SparedOrders = Readonly<Record<"stops" | "others", number>>;

/** What came of it at one venue. */
export type VenueHalt =
  | ({ readonly venue: string; readonly kind: "canceled" } & Omit<CanceledAccount, "positions"> & {
        /** By symbol: lots held, where there are any. */
        readonly positions: ReadonlyMap<string, number>;
        /** The same in the base asset, where the lot is known. */
        readonly quantities?: Readonly<Record<string, string>>;
        /** The positions include other people's coins. */
        readonly isShared?: true;
        readonly spared?: SparedOrders;
      })
  | { readonly venue: string; readonly kind: "failed"; readonly message: string; readonly isSilent?: true };
