import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

// Vite bundles its configuration, and keeps only `import.meta.url` right.
export const SITE = dirname(fileURLToPath(import.meta.url));
export const ROOT = join(SITE, "..");
export const BUILD = join(SITE, "build");
/** VitePress's input: the Markdown files at the paths that they have in the repository. */
export const PAGES = join(BUILD, "pages");
export const HTML = join(BUILD, "html");
