import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { Dictionary } from "../../src/fix/dictionary.ts";
import type { Field, FixMessage } from "../../src/fix/message.ts";
import { MemoryStore } from "../../src/fix/sequence-store.ts";
import type { FixSession } from "../../src/fix/session.ts";
import type { InitiatorTerms } from "../../src/fix/session-terms.ts";
import { dialFix, sessionOn } from "../../src/connectors/fix/fix-socket.ts";
import type { TestExchange } from "../../src/testing/test-exchange.ts";
import { standardDictionary } from "../fix/dictionaries.ts";
import { recordingPath } from "../recordings.ts";

export const ES = readFileSync(join(import.meta.dirname, "../../scenarios/futures/es.yaml"), "utf8").split(
  "population:",
)[0];
const FOLDER = recordingPath("fix");
if (FOLDER === undefined) console.warn("SKIPPED: the recording fix/ is missing, so no dictionary checks the acceptor");

export interface FixPeer {
  readonly session: FixSession;
  readonly closed: Promise<string>;
  /** What has come since the last call, up to the answer to a TestRequest. */
  take(): Promise<FixMessage[]>;
  /** Sends a message such as `D 11=a 55=ES`, if any, and expects exactly these, each with at least these fields. */
  says(request: string, ...answers: string[]): Promise<void>;
}

/** @param dictionary a standard's or Binance's, which each incoming message has to pass */
export async function logOn(
  exchange: TestExchange,
  terms: Partial<InitiatorTerms>,
  dictionary?: string,
): Promise<FixPeer> {
  const rules = dictionaryOf(dictionary);
  const [inbox, faults]: [FixMessage[], string[]] = [[], []];
  const [opened, closed] = [Promise.withResolvers(), Promise.withResolvers<string>()];
  const session = sessionOn(await dialFix({ host: "127.0.0.1", port: exchange.server.fix!.port }), {
    version: "FIX.4.4",
    senderCompId: "DESK",
    targetCompId: "BROKER",
    store: new MemoryStore(),
    recovery: "gapFill",
    heartbeatSeconds: 30,
    resetsNumbers: false,
    check: (message) => rules?.check(message),
    onMessage: (message) => inbox.push(message),
    onNotice: (text) => text.startsWith("rejected") && faults.push(text),
    onLogon: opened.resolve,
    onClose: closed.resolve,
    ...terms,
  });
  onTestFinished(() => session.close("the test is over"));
  const settle = (): Promise<unknown> =>
    Promise.race([closed.promise, new Promise<void>((done) => session.isOpen && session.synchronize(done))]);
  const take = async (): Promise<FixMessage[]> => {
    await settle();
    expect(faults).toEqual([]);
    return inbox.splice(0);
  };
  await Promise.race([closed.promise, opened.promise.then(settle)]);
  const says = async (request: string, ...answers: string[]): Promise<void> => {
    if (request !== "") session.send(request.split(" ")[0], fieldsIn(request));
    const got = await take();
    expect(
      got.map((message, at) => shownLike(message, answers[at] ?? "")),
      `${request}\n${got.join("\n")}`,
    ).toEqual(answers);
  };
  return { session, closed: closed.promise, take, says };
}

export function fieldsIn(text: string): Field[] {
  return [...text.matchAll(/(\d+)=(\S*)/g)].map(([, tag, value]) => [Number(tag), value]);
}

/** Its type and the model's tags, with decimals cut short. */
export function shownLike(message: FixMessage, model: string): string {
  const fields = fieldsIn(model).map(
    ([tag]) => `${tag}=${(message.get(tag) ?? "").replace(/^\d+\.\d+$/, (text) => String(Number(text)))}`,
  );
  return [message.type, ...fields].join(" ");
}

function dictionaryOf(name: string | undefined): Dictionary | undefined {
  if (FOLDER === undefined || name === undefined) return undefined;
  if (name.endsWith(".xml")) return new Dictionary([readFileSync(join(FOLDER, "binance", name), "utf8")], name);
  return standardDictionary(FOLDER, name === "FIXT.1.1" ? ["FIXT11", "FIX50SP2"] : [name.replaceAll(".", "")]);
}
