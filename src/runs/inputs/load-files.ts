import { createHash } from "node:crypto";
import { createReadStream, statSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { pipeline } from "node:stream/promises";
import type { AgentFactory } from "../../agents/port.ts";
import type { Problem } from "../../core/errors.ts";
import { UserError } from "../../core/errors.ts";
import type { Service, Services } from "../../kernel/outside.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import type { WorldOptions } from "../../world/world.ts";
import { loadAgent, modulesOf } from "./agent-modules.ts";
import { loadRecording } from "./load-recording.ts";
import type { ManifestFile } from "../manifest.ts";
import { MODEL_SERVICE } from "../../agents/ai/model-protocol.ts";
import { modelService } from "../../llm/model-service.ts";

/** The files that a run needs besides its scenario. */
export interface LoadedFiles {
  readonly factories: ReadonlyMap<string, AgentFactory>;
  /** What answers the agents' questions, of all their files. */
  readonly services: Services;
  readonly recording: WorldOptions["recording"];
  readonly files: readonly ManifestFile[];
}

/**
 * Loads the agents that a scenario names and the recording that drives it.
 * @param scenarioFile what agents' paths are relative to
 * @throws {UserError} with every file that is missing, is no agent, or does not fit the scenario
 */
export async function loadFiles(
  scenario: Scenario,
  scenarioFile: string,
  dataPath: string | undefined,
): Promise<LoadedFiles> {
  const files: ManifestFile[] = [];
  const problems: Problem[] = [];
  const factories = new Map<string, AgentFactory>();
  const services: Record<string, Service> = { [MODEL_SERVICE]: modelService };
  for (const [index, { file, timeout }] of scenario.agents.entries()) {
    if (factories.has(file)) continue;
    const path = resolve(dirname(scenarioFile), file);
    const agent = await loadAgent(path, timeout);
    if ("message" in agent) {
      problems.push({ path: `agents[${index}].file`, ...agent });
      continue;
    }
    factories.set(file, agent.create);
    for (const name of Object.keys(agent.services)) {
      if (Object.hasOwn(services, name))
        problems.push({ path: `agents[${index}].file`, message: `another file has a service ${name}, too` });
    }
    Object.assign(services, agent.services);
    for (const module of modulesOf(path)) {
      const isAgent = module === path;
      if (!isAgent && files.some((known) => known.path === module)) continue;
      const named = isAgent ? ({ role: "agent", name: file } as const) : ({ role: "module", name: module } as const);
      files.push({ ...named, path: module, sha256: await hashFile(module) });
    }
  }
  if (problems.length > 0) throw new UserError(`${scenarioFile}: an agent cannot be loaded`, { problems });
  const recording = loadRecording(scenario, dataPath);
  if (dataPath !== undefined) {
    files.push({ role: "recording", name: dataPath, path: resolve(dataPath), sha256: await hashFile(dataPath) });
  }
  return { factories, services, recording, files };
}

/**
 * Loads the files of a run again.
 * @throws {UserError} with every file that is missing or not what it was
 */
export async function reloadFiles(
  scenario: Scenario,
  recorded: readonly ManifestFile[],
  dataPath: string | undefined,
): Promise<LoadedFiles> {
  const problems: Problem[] = [];
  for (const file of recorded) {
    const path = pathOf(file, dataPath);
    if (!isFile(path)) problems.push({ path: file.name, message: `it is not at ${path} any more` });
    else {
      const found = await hashFile(path);
      const message = `${path} is not the file that the run was made with: expected SHA-256 ${file.sha256}, found ${found}`;
      if (found !== file.sha256) problems.push({ path: file.name, message });
    }
  }
  const title = "the run cannot be made again: files that entered it have changed";
  if (problems.length > 0) throw new UserError(title, { problems });
  const factories = new Map<string, AgentFactory>();
  const services: Record<string, Service> = { [MODEL_SERVICE]: modelService };
  for (const file of recorded.filter(({ role }) => role === "agent")) {
    const agent = await loadAgent(file.path, scenario.agents.find((group) => group.file === file.name)?.timeout);
    if ("message" in agent) problems.push({ path: file.name, ...agent });
    else {
      factories.set(file.name, agent.create);
      Object.assign(services, agent.services);
    }
  }
  if (problems.length > 0) throw new UserError("an agent cannot be loaded", { problems });
  const recording = recorded.find(({ role }) => role === "recording");
  return {
    factories,
    services,
    recording: loadRecording(scenario, recording && pathOf(recording, dataPath)),
    files: recorded,
  };
}

/** A recording may lie somewhere else by now. */
function pathOf({ role, path }: ManifestFile, dataPath: string | undefined): string {
  return role === "recording" && dataPath !== undefined ? resolve(dataPath) : path;
}

function isFile(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isFile() === true;
}

async function hashFile(path: string): Promise<string> {
  const hash = createHash("sha256");
  await pipeline(createReadStream(path), hash);
  return hash.digest("hex");
}
