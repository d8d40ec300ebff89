import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";

import { RandomStream } from "../src/core/random.ts";
import { readOnnx } from "../src/learning/onnx/read-onnx.ts";
import { median } from "./row.ts";
import type { BenchRow } from "./row.ts";

const ROUNDS = 11;

/** CPU time for one row of each model, in turns with onnxruntime-web. */
export async function benchOnnx(folder: string | undefined, say: (text: string) => void): Promise<BenchRow[]> {
  if (folder === undefined) {
    say("skipped: give --data a folder of ONNX files");
    return [];
  }
  const random = RandomStream.named(1, "bench", "onnx");
  const results: BenchRow[] = [];
  for (const name of globSync("*.onnx", { cwd: folder }).toSorted()) {
    const bytes = readFileSync(join(folder, name));
    if (bytes.includes("ZipMap")) {
      say(`skipped ${name}: onnxruntime-web cannot run ZipMap`);
      continue;
    }
    const [model, peer] = [readOnnx(bytes, name), await openInRuntime(bytes, "float32")];
    const rows = Array.from({ length: 200 }, () => Array.from({ length: model.inputCount }, () => random.normal(0, 1)));
    const [ours, theirs]: number[][] = [[], []];
    for (let round = 0; round < ROUNDS; round++) {
      const start = cpuMicroseconds();
      for (let repeat = 0; repeat < 100; repeat++) for (const row of rows) model.predict(row);
      const middle = cpuMicroseconds();
      for (let repeat = 0; repeat < 10; repeat++) for (const row of rows) await peer(row);
      ours.push((middle - start) / rows.length / 100);
      theirs.push((cpuMicroseconds() - middle) / rows.length / 10);
    }
    const value = median(ours);
    results.push({
      bench: "onnx",
      case: name,
      value,
      unit: "µs",
      ratio: median(theirs) / value,
      against: "onnxruntime-web",
    });
  }
  return results;
}

/** The probabilities, or the first output, as onnxruntime-web computes them on one thread. */
export async function openInRuntime(
  bytes: Uint8Array,
  type: "float32" | "float64",
): Promise<(row: number[]) => Promise<ArrayLike<number>>> {
  const { env, InferenceSession, Tensor } = await import("onnxruntime-web");
  env.wasm.numThreads = 1;
  const session = await InferenceSession.create(bytes, { logSeverityLevel: 3 });
  const output = session.outputNames.includes("probabilities") ? "probabilities" : session.outputNames[0];
  return async (row) => {
    const width = row.length / session.inputNames.length;
    const inputs = session.inputNames.map(
      (name, at) => [name, new Tensor(type, row.slice(at * width, (at + 1) * width), [1, width])] as const,
    );
    const results = await session.run(Object.fromEntries(inputs), [output]);
    return results[output].data as ArrayLike<number>;
  };
}

function cpuMicroseconds(): number {
  const { user, system } = process.threadCpuUsage();
  return user + system;
}
