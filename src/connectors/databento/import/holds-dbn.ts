import { UserError } from "../../../core/errors.ts";

const OTHER_NAME = /\.(?:csv|tsv|txt|json|gz|raw|parquet|feather|tsd|xls[xm])$/i;

/** Whether a path is a DBN file, or a folder or zip with some. Other data does not load the decoder. */
export async function holdsDbn(path: string): Promise<boolean> {
  if (OTHER_NAME.test(path)) return false;
  try {
    return await (await import("./dbn-files.ts")).containsDbn(path);
  } catch (error) {
    // The reader of the other formats says what is wrong with it.
    if (error instanceof UserError) return false;
    throw error;
  }
}
