import { remoteOf } from "../../agents/strategy/remote/remote-protocol.ts";
import { UserError } from "../../core/errors.ts";
import { namesText } from "../../core/names-text.ts";
import { isSwarmFile, isTrader, readSwarmFile } from "../../runs/inputs/swarm-file.ts";
import { swarmOf } from "../../runs/inputs/swarm-module.ts";
import { plural } from "../../runs/performance/figure-text.ts";
import { isPythonFile } from "../../runs/python/python-modules.ts";
import type { BacktestInputs } from "../inputs/backtest-inputs.ts";
import { strategySources } from "../replay/strategy-sources.ts";

const MODEL_CLIENTS =
  /\b(?:openai|anthropic|litellm|langchain\w*|llama_index|pydantic_ai|genai|generativeai|vertexai|mistralai|cohere|groq)\b/g;
const WEB_CLIENTS = /\b(?:requests|httpx|aiohttp|urllib3?|https?|boto3)\b/g;
/** The file that stands for a notebook's class lists what that uses. */
const PYTHON_IMPORT = /^[ \t]*(?:from|import|used_packages =) [^#\n]*/gm;
const PACKAGE_IMPORT = /\b(?:from|import|require) ?\(?["'][@\w][^"'\n]*/g;

interface Reruns {
  /** Undefined for a program's function. */
  readonly file: string | undefined;
  /**
   * Given for runs on other histories, where any service or web client needs the confirmation. Otherwise only the client of
   * a language model does.
   */
  readonly inputs?: BacktestInputs | undefined;
  /** How many runs there will be at most. */
  readonly runs: number;
  readonly isConfirmed: boolean;
  /** The option that confirms. */
  readonly option: string;
}

/** A strategy, or a member of a swarm that is code. */
interface Caller {
  readonly subject: string;
  readonly file: string | undefined;
  readonly loaded: Pick<BacktestInputs, "agent" | "services"> | undefined;
}

/** Other runs raise other questions, so no recorded answer can spare their cost. @throws {UserError} */
export function checkCostConfirmed({ file, inputs, runs, isConfirmed, option }: Reruns): void {
  if (isConfirmed) return;
  if (inputs?.askModel !== undefined)
    throw new UserError(
      `this takes up to ${plural(runs, "run")} on other histories, in which the advisers ask new questions until the cap is reached. Nothing has been run: add ${option} to go ahead`,
    );
  for (const { subject, file: own, loaded } of callersOf(file, inputs)) {
    const called = [...importsOf(own, MODEL_CLIENTS), ...(loaded === undefined ? [] : otherCallsOf(own, loaded))];
    if (called.length === 0) continue;
    throw new UserError(
      `${subject} calls ${namesText(called)}, which may cost money, and this takes up to ${plural(runs, "run")} that each pay anew. Nothing has been run: add ${option} to go ahead`,
    );
  }
}

/** The client of a language model whose answers a backtest does not record, so that each of its checks would pay anew. */
export function unrecordedModelOf(file: string | undefined): string | undefined {
  return importsInPython(file, MODEL_CLIENTS).at(0);
}

/** The same, or else a web client, behind which there may be a model. */
export function unrecordedPayeeOf(file: string | undefined): string | undefined {
  return unrecordedModelOf(file) ?? importsInPython(file, WEB_CLIENTS).at(0);
}

function importsInPython(file: string | undefined, names: RegExp): string[] {
  const inPython = callersOf(file).filter((caller) => caller.file !== undefined && isPythonFile(caller.file));
  return inPython.flatMap((caller) => importsOf(caller.file, names));
}

/** Whether a strategy's own code may call a model or the web, which no run can hold back. */
export function mayCallOut(file: string | undefined): boolean {
  return callersOf(file).some(({ file: own }) => importsOf(own, MODEL_CLIENTS).length + webCallsOf(own).length > 0);
}

function callersOf(file: string | undefined, inputs?: BacktestInputs): Caller[] {
  if (file === undefined || !isSwarmFile(file)) return [{ subject: "the strategy", file, loaded: inputs }];
  const modules = inputs && swarmOf(inputs.agent)?.modules;
  const coded = readSwarmFile(file).members.filter((member) => !isTrader(member));
  return coded.map(({ name, file: own }) => {
    const module = modules?.get(name);
    return {
      subject: `the member ${name}`,
      file: own,
      loaded: module && { agent: module.create, services: module.services },
    };
  });
}

/** The names of those that the user has exported. The process of a strategy in Python is a service too, but costs nothing. */
export function ownServicesOf({ services, agent }: NonNullable<Caller["loaded"]>): string[] {
  return Object.keys(services).filter((name) => name !== remoteOf(agent)?.service);
}

function otherCallsOf(file: string | undefined, loaded: NonNullable<Caller["loaded"]>): string[] {
  const names = ownServicesOf(loaded);
  if (names.length > 0) return names.map((name) => `the service ${name}`);
  return webCallsOf(file);
}

function webCallsOf(file: string | undefined): string[] {
  return [...importsOf(file, WEB_CLIENTS), ...(/(?<![\w.])fetch\(/.test(codeOf(file)) ? ["fetch"] : [])];
}

function importsOf(file: string | undefined, names: RegExp): string[] {
  const imports = codeOf(file).match(file !== undefined && isPythonFile(file) ? PYTHON_IMPORT : PACKAGE_IMPORT) ?? [];
  return [...new Set(imports.join("\n").match(names))];
}

function codeOf(file: string | undefined): string {
  const sources = file === undefined ? [] : strategySources(file);
  return sources.map(({ code }) => code).join("\n");
}
