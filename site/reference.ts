import assert from "node:assert";
import { globSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";

import { Application, Converter } from "typedoc";
import type { Context, DeclarationReflection, ProjectReflection } from "typedoc";

import { BUILD, SITE } from "./folders.ts";
import { modulePage, NOTICE } from "./module-page.ts";
import { publicModules, REFERENCE, type PublicModule } from "./modules.ts";
import { keepSupportingTypes, TYPE_KINDS } from "./supporting-types.ts";

export interface ReferencePage {
  /** Relative to the repository. */
  readonly path: string;
  readonly text: string;
  readonly isCommitted: boolean;
}

const TYPEDOC_OUT = join(BUILD, "typedoc");

// Listeners run by falling priority. The plugin adds unexported types at 1e9, and TypeDoc forms groups at -100.
const BEFORE_MISSING_EXPORTS = 2e9;
const BEFORE_GROUPING = -50;

/** A page for each module, and their list. Each module is converted alone, so that its page links to no other. */
export async function renderReference(): Promise<ReferencePage[]> {
  const modules = publicModules();
  const app = await Application.bootstrapWithPlugins({
    options: join(SITE, "typedoc.json"),
    entryPoints: modules.map(({ source }) => source),
    out: TYPEDOC_OUT,
  });
  const entryPoints = app.getEntryPoints();

  let exported: DeclarationReflection[] = [];
  const noteExports = ({ project }: Context): void => {
    exported = [...(project.children ?? [])];
  };
  app.converter.on(Converter.EVENT_RESOLVE_BEGIN, noteExports, BEFORE_MISSING_EXPORTS);
  app.converter.on(
    Converter.EVENT_RESOLVE_END,
    ({ project }) => keepSupportingTypes(project, exported),
    BEFORE_GROUPING,
  );

  const pages: ReferencePage[] = [];
  const sections: string[] = [];
  for (const module of modules) {
    const entryPoint = entryPoints?.find(({ sourceFile }) => join(sourceFile.fileName) === module.source);
    assert(entryPoint !== undefined, `TypeDoc did not find ${module.source}`);
    const project = app.converter.convert([entryPoint]);
    hideInheritance(project);
    await app.generateOutputs(project);
    pages.push(...writtenPages(module));
    sections.push(listSection(module, exported));
  }
  assert(!app.logger.hasErrors(), "TypeDoc reported errors");
  return [{ path: `${REFERENCE}/README.md`, text: listPage(sections), isCommitted: true }, ...pages];
}

/** What TypeDoc has just written: the module's page, and one for each namespace that it exports. */
function writtenPages(module: PublicModule): ReferencePage[] {
  const nameOf = (file: string): string => {
    const stem = basename(file, ".md");
    return stem === "README" ? module.name : `${module.name}.${stem}`;
  };
  return globSync("**/*.md", { cwd: TYPEDOC_OUT }).map((file) => {
    const name = nameOf(file);
    const markdown = readFileSync(join(TYPEDOC_OUT, file), "utf8");
    const relinked = markdown.replaceAll(
      /\]\(([\w./]+\.md)[^)]*\)/g,
      (_link, target: string) => `](${nameOf(target)}.md)`,
    );
    const text = modulePage({ ...module, name }, relinked);
    return { path: `${REFERENCE}/${name}.md`, text, isCommitted: module.isCommitted };
  });
}

/** Each type lists all of its members, so a reader need not know which base declares them. */
function hideInheritance(project: ProjectReflection): void {
  for (const reflection of Object.values(project.reflections)) {
    if (!reflection.isDeclaration() && !reflection.isSignature()) continue;
    delete reflection.inheritedFrom;
    delete reflection.overwrites;
    delete reflection.implementationOf;
    if (reflection.isDeclaration()) delete reflection.typeHierarchy;
  }
}

function listSection({ name, summary }: PublicModule, exported: readonly DeclarationReflection[]): string {
  const values = exported.filter((child) => !child.kindOf(TYPE_KINDS));
  const names = values.map((value) => `\`${value.name}\``).toSorted();
  return `## tradeswarm/${name}\n\n${summary}\n\n${names.join(", ")}\n`;
}

function listPage(sections: readonly string[]): string {
  return `# API reference

${NOTICE}

A strategy needs only [\`tradeswarm/agents\`](agents.md), and a program that runs backtests only [\`tradeswarm/lab\`](lab.md).
This page lists every module's functions, classes and constants. [The site](../../internals/site.md) has signatures and types for all of them.

${sections.join("\n")}`;
}
