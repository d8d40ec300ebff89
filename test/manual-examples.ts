import { readFileSync } from "node:fs";

export interface ManualExample {
  /** The heading above it. Further examples under that heading are numbered, as in "Closing 2". */
  readonly name: string;
  readonly code: string;
}

/** @param page its path below `docs/`, without the extension */
export function readPage(page: string): string {
  return readFileSync(new URL(`../docs/${page}.md`, import.meta.url), "utf8");
}

/** A page's code blocks in one language. Generated ones are left out, since the files that they copy have tests. */
export function examplesOf(page: string, language: string): ManualExample[] {
  const text = readPage(page).replaceAll(/<!-- generated:[^]*?<!-- \/generated:/g, "");
  return text.split(/^#+ /m).flatMap((section) => {
    const heading = section.split("\n")[0];
    return [...section.matchAll(/^```(\w+)\n([^]*?)^```/gm)]
      .filter(([, written]) => written === language)
      .map(([, , code], at) => ({ name: at === 0 ? heading : `${heading} ${at + 1}`, code }));
  });
}
