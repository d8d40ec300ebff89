// The guide's pages, as the steps that a reader takes. CONTRIBUTING.md says how to write them.
import { readPage } from "../manual-examples.ts";

export type Step =
  | { readonly kind: "file"; readonly name: string; readonly text: string }
  | { readonly kind: "commands"; readonly lines: readonly string[] }
  /** Lines that the commands before it print. If they vary, their digits do not count. */
  | { readonly kind: "output"; readonly lines: readonly string[]; readonly varies: boolean }
  | { readonly kind: "notRun" };

const BLOCK = /^(?:<!-- (varies|not run:.*?) -->\n+)?```(\w*)\n([^]*?)^```/gm;
const FILE_NAME = /^(?:\/\/|#) ([\w./-]+\.\w+)\n/;

/** The pages that the manual's index lists before its reference, as paths below `docs/` without the extension. */
export function guidePages(): string[] {
  const [guide] = readPage("README").split(/^## Reference$/m);
  return guide.match(/(?<=^- \[[^\]]+\]\()[\w/-]+(?=\.md\))/gm) ?? [];
}

export function stepsOf(page: string): Step[] {
  const steps: Step[] = [];
  for (const [, mark = "", language, text] of readPage(page).matchAll(BLOCK)) {
    const lines = text
      .replaceAll("\\\n", "")
      .split("\n")
      .filter((line) => line.trim() !== "");
    const name = FILE_NAME.exec(text)?.[1];
    if (mark.startsWith("not run:")) steps.push({ kind: "notRun" });
    else if (language === "sh") steps.push({ kind: "commands", lines: lines.filter((line) => !line.startsWith("#")) });
    else if (language === "text") steps.push({ kind: "output", lines, varies: mark === "varies" });
    else if (name !== undefined) steps.push({ kind: "file", name, text });
  }
  return steps;
}
