import { existsSync } from "node:fs";
import { join } from "node:path";
import { hash } from "node:crypto";
import { writeAtomically } from "../../../store/write-atomically.ts";
import { RESULT_FILES } from "../../summary/session-results.ts";
import { isUsed, type MakerReading } from "../maker/maker-result.ts";
import { boundedFile, BytesMax } from "../../../store/bounded-read.ts";

const FORMAT = 1;

interface SavedMaker {
  readonly format: number;
  readonly sha256: string;
  readonly reading: MakerReading;
}

export function saveMaker(folder: string, reading: MakerReading): void {
  // Any other desk may list hundreds of markets.
  const markets = reading.reads === "books" ? reading.markets : reading.markets.filter(isUsed);
  const text = JSON.stringify({ ...reading, markets });
  writeAtomically(
    join(folder, RESULT_FILES.maker),
    `{"format":${FORMAT},"sha256":"${hash("sha256", text)}","reading":${text}}\n`,
  );
}

/** A report is no reason to keep a desk from starting, so a damaged file only brings a warning. */
export function savedMaker(folder: string, warn: (text: string) => void): MakerReading | undefined {
  const path = join(folder, RESULT_FILES.maker);
  if (!existsSync(path)) return undefined;
  try {
    const { format, sha256, reading } = JSON.parse(boundedFile(path, BytesMax.text).toString()) as SavedMaker;
    if (format !== FORMAT) throw new Error(`expected format ${FORMAT}, found ${format}`);
    if (hash("sha256", JSON.stringify(reading)) !== sha256) throw new Error("its checksum is wrong");
    return reading;
  } catch (error) {
    warn(`${path} cannot be read, so the maker's figures so far are lost: ${(error as Error).message}`);
    return undefined;
  }
}
