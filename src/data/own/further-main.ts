import { deserialize, serialize } from "node:v8";

import { UserError } from "../../core/errors.ts";
import { readFiles } from "../formats/read-files.ts";
import { FurtherCollector } from "./further-table.ts";
import type { FurtherTable } from "./table-types.ts";
import { avoidCompilerFault } from "../../loading/compiler-fault.ts";

avoidCompilerFault();

// The process that reads further columns of candles. The readers are asynchronous, and a backtest is not: it waits for this one.

export interface FurtherRequest {
  readonly tables: readonly FurtherTable[];
  readonly names: readonly string[];
}

/** The columns of each table, or what is wrong. */
export type FurtherReply = readonly FurtherTable["loaded"][] | string;

async function answer({ tables, names }: FurtherRequest): Promise<FurtherReply> {
  for (const [file, own] of Map.groupBy(tables, (table) => table.file)) {
    if (file === undefined) continue;
    const collectors = new Map(
      own.map((table) => [file.path + table.head.place.slice(file.name.length), new FurtherCollector(table, names)]),
    );
    const { files } = await readFiles([file.path], {
      ...own[0].options,
      isSingle: true,
      takeRow: (place, fields, line) => collectors.get(place)?.add(fields, line),
    });
    if (files[0].sha256 !== file.sha256) return `${file.name}: has changed since its candles were read: start again`;
    for (const collector of collectors.values()) collector.finish();
  }
  return tables.map(({ loaded }) => loaded);
}

const request = deserialize(Buffer.concat((await process.stdin.toArray()) as Buffer[])) as FurtherRequest;
const reply = await answer(request).catch((error: unknown) => {
  if (!(error instanceof UserError)) throw error;
  return error.message;
});
process.stdout.write(serialize(reply));
