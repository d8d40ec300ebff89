import { join, resolve } from "node:path";
import { UserError } from "../../core/errors.ts";
import { discardingJournal } from "../../kernel/journal-port.ts";
import { systemClock } from "../../kernel/system-clock.ts";
import { sideOf } from "../../model/order-flags.ts";
import { RecordKind } from "../../model/record.ts";
import { IN_AUCTION, TradeWord } from "../../model/report.ts";
import { Side } from "../../model/side.ts";
import { fly } from "../../runs/flight.ts";
import type { LoadedFiles } from "../../loading/inputs/load-files.ts";
import { readSingleRun } from "../../loading/inputs/read-scenario.ts";
import { traderSettingsOf } from "../../world/scenario/ai-trader-schema.ts";
import { liveBooksOf } from "../../world/scenario/exchange-venues.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { World } from "../../world/world.ts";
import type { StudyInput } from "../study/study.ts";
import { DayTape } from "./day-tape.ts";
import { loadRunFiles } from "../../data/followed/desk-sources.ts";

const DEFAULT_SCENARIO = join(import.meta.dirname, "../../../scenarios/default.yaml");

/** A scenario with its files. The market under study is the first instrument of its first venue. */
export interface Subject extends Omit<LoadedFiles, "files"> {
  readonly scenario: Scenario;
}

/** @throws {UserError} where the scenario is invalid, or cannot be repeated at will */
export async function loadSubject(seed: number, { file = DEFAULT_SCENARIO, data }: StudyInput = {}): Promise<Subject> {
  const scenario = readSingleRun(file, seed);
  if (liveBooksOf(scenario).length > 0)
    throw new UserError(`${file} follows a live market, which a study cannot repeat: score a recording of it`);
  const paid = scenario.population.find(
    (group) => (traderSettingsOf(group)?.model.provider ?? "standIn") !== "standIn",
  );
  if (paid !== undefined)
    throw new UserError(
      `${file}: ${paid.name} would call its model in every run of the study; use the provider standIn`,
    );
  return { scenario, ...(await loadRunFiles(scenario, resolve(file), data)) };
}

export function worldOf({ scenario, factories, recording }: Subject): World {
  return new World(scenario, { journal: discardingJournal, factories, recording });
}

/** Runs the world to its end and tapes its first market, without sending a message. */
export async function tapeDay(world: World, { services }: Partial<Subject> = {}): Promise<DayTape> {
  const tape = new DayTape();
  const [actor] = world.venues;
  const [book] = actor.venue.books;
  const advance = (timeNs: number): void =>
    tape.advance(timeNs, book.bestPriceTicks(Side.buy), book.bestPriceTicks(Side.sell));
  actor.listeners.add({
    command: () => advance(world.kernel.nowNs),
    happened: (words, _doubles, at) => {
      if (words[at + TradeWord.instrument] !== 0) return;
      if (words[at] === RecordKind.orderAdded) tape.ordersAdded++;
      else if (words[at] === RecordKind.orderRemoved) tape.ordersCanceled++;
      else if (words[at] === RecordKind.trade)
        tape.execute(signOf(words[at + TradeWord.takerFlags]), words[at + TradeWord.qtyLots]);
    },
  });
  await fly(world, { clock: systemClock, services });
  advance(world.endNs);
  return tape;
}

function signOf(takerFlags: number): number {
  if ((takerFlags & IN_AUCTION) !== 0) return 0;
  return sideOf(takerFlags) === Side.buy ? 1 : -1;
}
