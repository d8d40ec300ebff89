import { relative } from "node:path";

import { compareVersions, type Compiler } from "./compilers.ts";
import { installCommand } from "../../store/installation.ts";
import { modernise } from "./modernise.ts";
import { type Source, type SourceReader, unitName } from "./sources.ts";
import { type Node, Program } from "./syntax-tree.ts";

export interface Compilation {
  readonly program: Program;
  /** The files that it was made for. */
  readonly files: readonly string[];
  readonly compiler: string;
}

interface Attempt {
  readonly compiler: Compiler;
  readonly modernises: boolean;
}

interface Job {
  readonly file: string;
  readonly sources: readonly Source[];
  /** Those not yet made, the most promising first. */
  readonly attempts: Attempt[];
  readonly advice: string;
  firstError?: string;
}

interface Output {
  readonly errors?: { severity: string; message: string; sourceLocation?: { file: string; start: number } }[];
  readonly sources?: Record<string, { ast?: Node } | undefined>;
}

/** The last release of each older series. */
const LAST_RELEASES = ["0.4.26", "0.5.17", "0.6.12", "0.7.6"];

/** Compiles files in as few compilations as possible. A broken file stops only those that import it. */
export function* compileAll(
  files: readonly string[],
  reader: SourceReader,
  compilers: readonly Compiler[],
  onFailure: (file: string, reason: string) => void,
): Generator<Compilation> {
  const attempts = [
    ...compilers.map((compiler) => ({ compiler, modernises: false })),
    { compiler: compilers[0], modernises: true },
  ];
  const audited = new Set(files);
  const jobs = new Set<Job>();
  for (const file of files) {
    const sources = reader.withImports(file);
    const broken = sources.find(({ missingImports }) => missingImports.length > 0);
    if (broken === undefined) {
      jobs.add(plan(sources, attempts));
      continue;
    }
    const place = broken.path === file ? "" : ` of ${relative("", broken.path)}`;
    onFailure(
      file,
      `the import "${broken.missingImports[0]}"${place} was not found: install it, or give --remap prefix=folder`,
    );
  }
  let batchMax = Infinity;
  while (jobs.size > 0) {
    const [attempt] = [...jobs][0].attempts;
    const batch = [...jobs].filter((job) => job.attempts[0] === attempt).slice(0, batchMax);
    const result = compile([...new Set(batch.flatMap(({ sources }) => sources))], attempt, audited);
    if (result instanceof Program) {
      for (const job of batch) jobs.delete(job);
      const compiler = `${attempt.compiler.version}${attempt.modernises ? " (old syntax rewritten)" : ""}`;
      yield { program: result, files: batch.map(({ file }) => file), compiler };
      continue;
    }
    // An error without a place can be pinned on a file only by compiling each one alone.
    if (result.some(({ source }) => source === undefined)) batchMax = 1;
    for (const job of batch) {
      const error = result.find(({ source }) =>
        source === undefined ? batch.length === 1 : job.sources.includes(source),
      );
      if (error === undefined) continue;
      job.firstError ??= `solc ${attempt.compiler.version}: ${error.text}`;
      job.attempts.shift();
      if (job.attempts.length > 0) continue;
      jobs.delete(job);
      onFailure(job.file, `${job.advice}${job.firstError}`);
    }
  }
}

function plan(sources: readonly Source[], all: readonly Attempt[]): Job {
  const job = { file: sources[0].path, sources };
  const wanted = sources
    .flatMap(({ versions }) => versions)
    .sort(compareVersions)
    .at(-1);
  if (wanted === undefined) return { ...job, attempts: [...all], advice: "" };
  const isSameSeries = (version: string): boolean => version.split(".")[1] === wanted.split(".")[1];
  const oldRelease = LAST_RELEASES.find(isSameSeries);
  const fit = ({ compiler: { version } }: Attempt): number =>
    Number(isSameSeries(version)) + Number(version === wanted);
  const attempts = all
    .filter(({ modernises }) => !modernises || oldRelease !== undefined)
    .sort((a, b) => fit(b) - fit(a));
  const isInstalled = fit(attempts[0]) > 0 && compareVersions(attempts[0].compiler.version, wanted) >= 0;
  const release = oldRelease ?? wanted;
  const command = installCommand([`solc-${release}@npm:solc@${release}`]);
  const advice = `it is written for Solidity ${wanted}: run \`${command}\` where tradeswarm is installed. `;
  return { ...job, attempts, advice: isInstalled ? "" : advice };
}

function compile(
  sources: readonly Source[],
  { compiler, modernises }: Attempt,
  audited: ReadonlySet<string>,
): Program | { source?: Source; text: string }[] {
  const files = new Map(
    sources.map((source) => [
      unitName(source.path),
      { source, content: modernises ? modernise(source.text) : source.text },
    ]),
  );
  let output: Output;
  try {
    output = compiler.compile({
      language: "Solidity",
      sources: Object.fromEntries([...files].map(([name, { content }]) => [name, { content }])),
      settings: { outputSelection: { "*": { "": ["ast"] } } },
    }) as Output;
  } catch (error) {
    return [{ text: `the compiler crashed: ${String(error).slice(0, 200)}` }];
  }
  const errors = (output.errors ?? []).filter(({ severity }) => severity === "error");
  if (errors.length > 0) {
    return errors.map(({ message, sourceLocation }) => {
      const file = files.get(sourceLocation?.file ?? "");
      if (file === undefined) return { text: message };
      const line = Buffer.from(file.content).toString("latin1", 0, sourceLocation?.start).split("\n").length;
      return { source: file.source, text: `${relative("", file.source.path)}:${line}: ${message}` };
    });
  }
  const units = [...files].flatMap(
    ([
      name,
      {
        source: { path },
        content,
      },
    ]) => {
      const ast = output.sources?.[name]?.ast;
      return ast === undefined ? [] : [{ path, ast, bytes: Buffer.from(content), isAudited: audited.has(path) }];
    },
  );
  return units.length === files.size ? new Program(units) : [{ text: "the compiler gives no syntax tree" }];
}
