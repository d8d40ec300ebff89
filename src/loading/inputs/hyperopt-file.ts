import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { viewOf } from "../code/kept-code.ts";
import { isFile } from "../code/source-files.ts";

/** The parameters that Freqtrade's hyperopt has written beside a Python file. They are kept and hashed as its code is. */
export function hyperoptFilesOf(path: string): string[] {
  const { original, sourceOf } = viewOf(path);
  const file = sourceOf(original.replace(/\.py$/, ".json"));
  // Another JSON file of that name may hold keys, and must not be copied into a run.
  return isFile(file) && boundedFile(file, BytesMax.state).includes('"strategy_name"') ? [file] : [];
}
