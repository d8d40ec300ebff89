import { isBuiltin } from "node:module";
import type { OutputChunk } from "rolldown";
import { RolldownMagicString } from "rolldown";
import { type ESTree, minifySync, parseSync, transformSync, Visitor } from "rolldown/utils";

/** The parameter of each part's function: the `loader` of load.ts. */
const LOADER = "$loader";

interface PartOptions {
  /** The number of the part that an import names. Undefined for packages and Node's modules. */
  readonly numberOf: (specifier: string) => number | undefined;
  readonly mayAwait: boolean;
}

/**
 * Turns an ES module that the bundler has written into a function that returns its exports. What it imports from other parts
 * and from packages becomes constants, which V8 folds into hot code. Node's functions are looked up at each use, because the
 * check for look-ahead replaces some for a while.
 */
export function partFunction({ fileName, code }: OutputChunk, { numberOf, mayAwait }: PartOptions): string {
  const { program } = parseSync(fileName, code, { sourceType: "module" });
  const text = new RolldownMagicString(code);
  const define: Record<string, string> = { "import.meta": `${LOADER}.meta` };
  const imports: string[] = [];
  const exports: string[] = [];
  const moduleOf = (specifier: string): string => {
    const number = numberOf(specifier);
    if (number !== undefined) return `${LOADER}.run(${number})`;
    const quoted = JSON.stringify(specifier);
    return isBuiltin(specifier) ? `${LOADER}.builtin(${quoted})` : `${LOADER}.packages[${quoted}]`;
  };

  for (const [at, statement] of program.body.entries()) {
    if (statement.type !== "ImportDeclaration" && statement.type !== "ExportNamedDeclaration") continue;
    text.remove(statement.start, statement.end);
    if (statement.type === "ExportNamedDeclaration")
      for (const { local, exported } of statement.specifiers) {
        const name = nameOf(local);
        if (isVariable(name, program)) throw new Error(`${name} is exported, so it must be a constant`);
        exports.push(`${nameOf(exported)}: ${statement.source ? `${moduleOf(statement.source.value)}.${name}` : name}`);
      }
    else if (isBuiltin(statement.source.value)) {
      const module = `$node${at}`;
      imports.push(`const ${module} = ${moduleOf(statement.source.value)};`);
      for (const each of statement.specifiers)
        define[each.local.name] = each.type === "ImportSpecifier" ? `${module}.${nameOf(each.imported)}` : module;
    } else imports.push(constantsOf(statement, moduleOf(statement.source.value)));
  }

  new Visitor({
    ImportExpression: ({ start, end, source }) => {
      const number = source.type === "Literal" ? numberOf(String(source.value)) : undefined;
      if (number === undefined) text.overwrite(start, start + "import".length, `${LOADER}.importOutside`);
      else text.overwrite(start, end, `${LOADER}.importPart(${number})`);
    },
  }).visit(program);

  const body = [...imports, text.toString(), `return { ${exports.join(", ")} };`].join("\n");
  const written = `${mayAwait ? "async " : ""}(${LOADER}) => {\n${body}\n}`;
  const defined = transformSync(fileName, written, { define, sourceType: "module" });
  const codegen = { removeWhitespace: false, asciiOnly: true };
  const ascii = minifySync(fileName, defined.code, { compress: false, mangle: false, codegen });
  const errors = [...defined.errors, ...ascii.errors];
  if (errors.length > 0) throw new AggregateError(errors, `${fileName} cannot be a part of the script`);
  // It was printed as a statement.
  return ascii.code.slice(0, ascii.code.lastIndexOf(";"));
}

function constantsOf({ specifiers }: ESTree.ImportDeclaration, module: string): string {
  const wholes = specifiers.filter(({ type }) => type === "ImportNamespaceSpecifier");
  const members = specifiers
    .filter((each) => !wholes.includes(each))
    .map((each) => `${each.type === "ImportSpecifier" ? nameOf(each.imported) : "default"}: ${each.local.name}`);
  const patterns = [`{ ${members.join(", ")} }`, ...wholes.map(({ local }) => local.name)];
  return patterns.map((pattern) => `const ${pattern} = ${module};`).join("\n");
}

function isVariable(name: string, { body }: ESTree.Program): boolean {
  return body.some(
    (statement) =>
      statement.type === "VariableDeclaration" &&
      statement.kind === "let" &&
      statement.declarations.some(({ id }) => id.type === "Identifier" && id.name === name),
  );
}

function nameOf(name: ESTree.ModuleExportName): string {
  return name.type === "Literal" ? name.value : name.name;
}
