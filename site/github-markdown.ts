import { existsSync } from "node:fs";
import { dirname, join } from "node:path";

import type { MarkdownEnv, MarkdownRenderer } from "vitepress";

import { PAGES, ROOT } from "./folders.ts";

type Token = ReturnType<MarkdownRenderer["parse"]>[number];

/** Lets VitePress take pages that were written to be read in the repository. */
export function readAsOnGitHub(markdown: MarkdownRenderer): void {
  markdown.core.ruler.push("repository-pages", (state) => {
    const { relativePath = "" } = state.env as Partial<MarkdownEnv>;
    // The theme has no style for indented code.
    for (const block of state.tokens) if (block.type === "code_block") block.type = "fence";
    const tokens = state.tokens.flatMap(({ children }) => children ?? []);
    for (const [at, token] of tokens.entries()) {
      // Vue would evaluate double braces.
      if (token.type === "code_inline" && token.content.includes("{{")) token.attrSet("v-pre", "");
      if (token.type !== "link_open") continue;
      const href = token.attrGet("href") ?? "";
      if (isSourceLink(relativePath, href)) unlink(tokens.slice(at));
      else if (!URL.canParse(href)) token.attrSet("href", href.replace("README.md", "index.md"));
    }
  });
}

/** Whether the target is in the repository, but is no page. A missing target stays a link, and is reported as dead. */
function isSourceLink(page: string, href: string): boolean {
  const [file] = href.split("#");
  if (file === "") return false;
  const target = join(dirname(page), file);
  const targetPage = target.endsWith(".md") ? target : join(target, "README.md");
  return existsSync(join(ROOT, target)) && !existsSync(join(PAGES, targetPage));
}

/** Leaves only the text of the link that opens these tokens. */
function unlink(tokens: readonly Token[]): void {
  const closeAt = tokens.findIndex(({ type }) => type === "link_close");
  tokens[0].type = "text";
  tokens[closeAt].type = "text";
}
