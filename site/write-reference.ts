import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { ROOT } from "./folders.ts";
import { REFERENCE } from "./modules.ts";
import { renderReference } from "./reference.ts";

mkdirSync(join(ROOT, REFERENCE), { recursive: true });
for (const { path, text, isCommitted } of await renderReference()) {
  if (!isCommitted) continue;
  writeFileSync(join(ROOT, path), text);
  console.error(`wrote ${path}`);
}
