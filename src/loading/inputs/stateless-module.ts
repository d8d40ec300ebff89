import { parse } from "@babel/parser";

type Program = ReturnType<typeof parse>["program"];
type Statement = Program["body"][number];
type Declarator = Extract<Statement, { type: "VariableDeclaration" }>["declarations"][number];

/** What the checks below read of a node of any type. */
interface SyntaxNode {
  readonly type: string;
  readonly name?: string;
  readonly computed?: boolean;
  readonly callee?: SyntaxNode;
  readonly arguments?: readonly SyntaxNode[];
  readonly expression?: SyntaxNode;
  readonly argument?: SyntaxNode;
  readonly left?: SyntaxNode;
  readonly right?: SyntaxNode;
  readonly elements?: readonly (SyntaxNode | null)[];
  readonly properties?: readonly SyntaxNode[];
  readonly property?: SyntaxNode;
  readonly key?: SyntaxNode;
  readonly value?: SyntaxNode;
  readonly id?: SyntaxNode | null;
}

const TYPES = /^TS(?:InterfaceDeclaration|TypeAliasDeclaration)$/;
const CASTS = /^TS(?:As|Satisfies)Expression$/;
const LITERALS = /^(?:Numeric|String|Boolean|Null|BigInt)Literal$/;
const FUNCTIONS = /^(?:ArrowFunctionExpression|FunctionExpression|FunctionDeclaration)$/;
/** `import.meta` is an object that could hold state, and `import()` can reach the module's own exports. */
const REFLECTION = /^(?:MetaProperty|Import|ImportExpression)$/;

/**
 * Whether one instance of an agent's file can serve all runs, because no run can leave anything in it. That is so if its
 * top level has only types, imports from `tradeswarm/…`, constant numbers and texts, functions that are only called,
 * `bars` and `books` that it does not read itself, and the agent. Whatever else it has counts as state.
 */
export function isStateless(source: string): boolean {
  let program: Program;
  try {
    program = parse(source, { sourceType: "module", plugins: ["typescript"], attachComment: false }).program;
  } catch {
    return false;
  }
  const topLevel = new TopLevel();
  return program.body.every((statement) => topLevel.admits(statement)) && !topLevel.isReachedFrom(program);
}

class TopLevel {
  /** Names that have the same value in every instance of the file. */
  readonly #constants = new Set<string | undefined>();
  /** Names of objects. Code that gets hold of one could store something in it. */
  readonly #objects = new Set<string | undefined>();
  /** The nodes that declare those. */
  readonly #declarations = new Set<unknown>();
  #defineAgent: string | undefined;

  admits(statement: Statement): boolean {
    if (statement.type === "ImportDeclaration") {
      if (statement.importKind === "type") return true;
      for (const specifier of statement.specifiers) {
        this.#constants.add(specifier.local.name);
        const isDefineAgent = specifier.type === "ImportSpecifier" && nodeOf(specifier.imported).name === "defineAgent";
        if (isDefineAgent) this.#defineAgent = specifier.local.name;
      }
      return statement.source.value.startsWith("tradeswarm/");
    }
    if (statement.type === "ExportNamedDeclaration")
      return statement.declaration ? this.admits(statement.declaration) : false;
    if (statement.type === "ExportDefaultDeclaration") return this.#admitsAgent(nodeOf(statement.declaration));
    if (statement.type === "VariableDeclaration")
      return statement.kind === "const" && statement.declarations.every((each) => this.#admitsConstant(each));
    if (statement.type === "FunctionDeclaration") return this.#admitsFunction(nodeOf(statement));
    return TYPES.test(statement.type);
  }

  /** Whether any code below a node uses one of the objects, other than by calling it. Scopes are ignored, to be safe. */
  isReachedFrom(value: unknown): boolean {
    if (typeof value !== "object" || value === null || this.#declarations.has(value)) return false;
    const node = nodeOf(value);
    if (REFLECTION.test(node.type)) return true;
    if (node.type === "Identifier" && (node.name === "eval" || this.#objects.has(node.name))) return true;
    const isCall = node.type === "CallExpression" && this.#objects.has(node.callee?.name);
    // The `bars` of `agent.bars` or `{ bars: 3 }` is no variable.
    const label = node.computed === false ? (node.property ?? node.key) : undefined;
    const harmless = isCall ? node.callee : label;
    return Object.values(value).some((child) => child !== harmless && this.isReachedFrom(child));
  }

  #admitsAgent(node: SyntaxNode): boolean {
    const { type, callee, arguments: given = [] } = node;
    const isDefined =
      type === "CallExpression" && this.#defineAgent !== undefined && callee?.name === this.#defineAgent;
    return isDefined ? given.every((each) => this.#admitsFunction(nodeOf(each))) : this.#admitsFunction(node);
  }

  #admitsConstant({ id, init }: Declarator): boolean {
    if (id.type !== "Identifier" || !init) return false;
    const value = nodeOf(init);
    if (this.#isConstant(value)) {
      this.#constants.add(id.name);
      return true;
    }
    this.#addObject(id);
    return id.name === "bars" || id.name === "books" ? this.#isPlainData(value) : this.#admitsFunction(value);
  }

  #admitsFunction({ type, id }: SyntaxNode): boolean {
    if (id) this.#addObject(id);
    return FUNCTIONS.test(type);
  }

  #addObject(id: Pick<SyntaxNode, "name">): void {
    this.#objects.add(id.name);
    this.#declarations.add(id);
  }

  #isConstant(node: SyntaxNode | undefined): boolean {
    if (node === undefined) return false;
    if (node.type === "Identifier") return this.#constants.has(node.name);
    if (node.type === "UnaryExpression") return this.#isConstant(node.argument);
    if (node.type === "BinaryExpression") return this.#isConstant(node.left) && this.#isConstant(node.right);
    return CASTS.test(node.type) ? this.#isConstant(node.expression) : LITERALS.test(node.type);
  }

  #isPlainData(node: SyntaxNode | null | undefined): boolean {
    if (!node) return false;
    if (node.type === "ObjectProperty") return node.computed === false && this.#isPlainData(node.value);
    if (CASTS.test(node.type)) return this.#isPlainData(node.expression);
    const parts = node.properties ?? node.elements;
    return parts === undefined ? this.#isConstant(node) : parts.every((part) => this.#isPlainData(part));
  }
}

function nodeOf(node: object): SyntaxNode {
  return node as SyntaxNode;
}
