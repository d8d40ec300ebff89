import { Console } from "node:console";
import { hash } from "node:crypto";
import { Writable } from "node:stream";
import { messageOf } from "../../agents/guard/isolation.ts";
import { trialsAgree, type TrialTerms, tryFeature } from "../../agents/models/feature-trial.ts";
import type { OwnFeature } from "../../agents/models/model-features.ts";
import type { ModelPlan } from "../../agents/models/with-models.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import type { FeatureTrial, ModelCard } from "../../learning/model-file.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { FileWatch } from "../watchdog/file-watch.ts";
import { importAgentFile, newCopy } from "./module-hooks.ts";

/** For a function that shows nothing sooner, such as one that gathers a long window by itself. */
const LONG_TRIAL_BARS = 60_000;
const TIMEOUT_NS = 60 * NS_PER_SECOND;
const SILENT = new Console(new Writable({ write: (_chunk, _encoding, done) => done() }));

type Trials = NonNullable<ModelCard["trials"]>;
/** Gives the error's message if the function fails. */
type TryNamed = (name: string, terms: TrialTerms) => Promise<ReturnType<typeof tryFeature> | string>;

/** The hashes of the strategies that have passed. A sweep loads the same files many times. */
const passed = new Set<string>();

/** Tries a strategy's functions for a model's card. One whose trial shows nothing, or cannot be repeated, is left out. */
export async function recordTrials(
  path: string,
  card: ModelCard,
  given: Pick<TrialTerms, "symbols" | "warmUp">,
): Promise<Trials> {
  const { symbols } = given;
  const names = Object.keys(card.features).filter((name) => "own" in card.features[name]);
  const features: Record<string, FeatureTrial> = {};
  const terms = { ...given, intervalMs: card.intervalMs, toMs: card.trained.toMs };
  let tryNamed: TryNamed | undefined;
  for (const name of names) {
    tryNamed ??= await openCopy(path);
    let trial = await tryNamed(name, terms);
    if (typeof trial !== "string" && !trial.varies && trial.bars < LONG_TRIAL_BARS)
      trial = await tryNamed(name, { ...terms, bars: LONG_TRIAL_BARS });
    if (typeof trial === "string" || !trial.varies) continue;
    features[name] = { bars: trial.bars, missing: trial.missing, sums: trial.sums, sizes: trial.sizes };
  }
  // Functions may share variables, so leaving one out can change another.
  for (;;) {
    const unsteady = await changesOf(path, { ...card, trials: { symbols, features } });
    if (unsteady.size === 0) return { symbols, features };
    for (const name of unsteady.keys()) Reflect.deleteProperty(features, name);
  }
}

/**
 * Holds a strategy's functions against the trials in its models' cards.
 * @param files the agent's file, and then all that a run would keep with it
 * @returns what has changed, if anything has
 */
export async function changedFeatures(
  plans: Readonly<Record<string, ModelPlan>>,
  files: readonly string[],
): Promise<string | undefined> {
  const key = files.map((file) => hash("sha256", boundedFile(file, BytesMax.text))).join();
  if (passed.has(key)) return undefined;
  for (const [model, { loaded }] of Object.entries(plans)) {
    const changes = loaded?.card === undefined ? [] : [...(await changesOf(files[0], loaded.card)).values()];
    if (changes.length > 0)
      return `models.${model}: it was trained on other features: ${changes.join("; ")}. Train it again, or undo the change`;
  }
  passed.add(key);
  return undefined;
}

/** A sentence for each function that has changed, by its name. */
async function changesOf(path: string, { trials, intervalMs, trained }: ModelCard): Promise<Map<string, string>> {
  const { symbols = [], features = {} } = trials ?? {};
  const changes = new Map<string, string>();
  let tryNamed: TryNamed | undefined;
  for (const [name, stored] of Object.entries(features)) {
    tryNamed ??= await openCopy(path);
    const trial = await tryNamed(name, { symbols, intervalMs, toMs: trained.toMs, bars: stored.bars });
    if (typeof trial === "string") changes.set(name, `${name} fails now (${trial})`);
    else if (!trialsAgree(stored, trial)) changes.set(name, `${name} gives other values for the same bars now`);
  }
  return changes;
}

/** Trials get their own copy of the strategy, so that made-up bars reach neither the variables nor the log of a run. */
async function openCopy(path: string): Promise<TryNamed> {
  const watch = new FileWatch(path, TIMEOUT_NS);
  const { features } = (await watch.import(() => importAgentFile(path, newCopy()))) as {
    features: Record<string, OwnFeature>;
  };
  return (name, terms) => {
    const trial = watch.import(() => Promise.resolve(silently(() => tryFeature(features[name], terms))));
    return (trial as ReturnType<TryNamed>).catch(messageOf);
  };
}

function silently<Result>(work: () => Result): Result {
  const { console } = globalThis;
  globalThis.console = SILENT;
  try {
    return work();
  } finally {
    globalThis.console = console;
  }
}
