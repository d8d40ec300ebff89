/** A node of solc's syntax tree, 0.4.12 and later. Which fields it has depends on `nodeType`. */
export interface Node {
  readonly id: number;
  readonly nodeType: string;
  /** `offset:length:file`, in bytes. */
  readonly src: string;
  readonly name: string;
  readonly kind?: string;
  readonly typeDescriptions?: { readonly typeIdentifier: string | null; readonly typeString: string | null };

  readonly nodes: readonly Node[];
  readonly contractKind: string;
  readonly abstract?: boolean;
  readonly linearizedBaseContracts: readonly number[];
  readonly scope: number;
  readonly visibility: string;
  readonly stateMutability: string;
  readonly isConstructor?: boolean;
  readonly stateVariable?: boolean;
  readonly constant?: boolean;
  readonly mutability?: string;
  readonly parameters: { readonly parameters: readonly Node[] };
  readonly returnParameters?: { readonly parameters: readonly Node[] };
  readonly modifiers?: readonly Node[];
  readonly modifierName: Node;
  readonly body?: Node | null;

  readonly statements: readonly Node[];
  readonly condition?: Node | null;
  readonly trueBody?: Node;
  readonly falseBody?: Node | null;
  readonly initializationExpression?: Node | null;
  readonly declarations: readonly (Node | null)[];
  readonly initialValue?: Node | null;
  readonly externalCall: Node;
  readonly clauses: readonly { readonly block: Node }[];
  readonly externalReferences: readonly object[];

  readonly expression: Node;
  readonly referencedDeclaration?: number | null;
  readonly memberName?: string;
  readonly arguments?: readonly Node[] | null;
  readonly names: readonly string[];
  readonly options: readonly Node[];
  readonly operator: string;
  readonly leftHandSide: Node;
  readonly rightHandSide: Node;
  readonly leftExpression: Node;
  readonly rightExpression: Node;
  readonly subExpression: Node;
  readonly trueExpression?: Node;
  readonly falseExpression?: Node;
  readonly baseExpression: Node;
  readonly indexExpression?: Node | null;
  readonly components?: readonly (Node | null)[];
  readonly value?: unknown;
}

export interface SourceUnit {
  readonly path: string;
  readonly bytes: Buffer;
  readonly ast: Node;
  /** False for a file that is only imported. */
  readonly isAudited: boolean;
}

/** The files of one compilation. */
export class Program {
  readonly units: readonly SourceUnit[];
  private readonly nodes = new Map<number, Node>();
  private readonly unitsByIndex = new Map<string, SourceUnit>();

  constructor(units: readonly SourceUnit[]) {
    this.units = units;
    for (const unit of units) {
      this.unitsByIndex.set(unit.ast.src.split(":")[2], unit);
      for (const node of descendants(unit.ast)) this.nodes.set(node.id, node);
    }
  }

  node(id: number | null | undefined): Node | undefined {
    return this.nodes.get(id ?? -1);
  }

  unitOf(node: Node): SourceUnit {
    return this.unitsByIndex.get(node.src.split(":")[2]) as SourceUnit;
  }

  lineOf(node: Node): number {
    return this.unitOf(node).bytes.toString("latin1", 0, offsetOf(node)).split("\n").length;
  }

  textOf(node: Node): string {
    const [offset, length] = node.src.split(":").map(Number);
    return this.unitOf(node).bytes.toString("utf8", offset, offset + length);
  }

  /** A contract's own and inherited members, the most derived first. With `after`, those that its `super` sees. */
  membersOf(contract: Node, after = -1): Node[] {
    const bases = contract.linearizedBaseContracts;
    return bases.slice(bases.indexOf(after) + 1).flatMap((id) => this.node(id)?.nodes ?? []);
  }

  /** The function or modifier that runs in place of `declared` in `contract`. */
  overrideOf(declared: Node, contract: Node, after?: number): Node {
    if (!contract.linearizedBaseContracts.includes(declared.scope) && declared.nodeType !== "ModifierDefinition") {
      return declared;
    }
    const matches = (member: Node): boolean =>
      member.nodeType === declared.nodeType &&
      member.name === declared.name &&
      signature(member) === signature(declared);
    return this.membersOf(contract, after).find(matches) ?? declared;
  }
}

export function children(node: Node): Node[] {
  return Object.values(node)
    .flat()
    .filter((value): value is Node => (value as Partial<Node> | null)?.nodeType !== undefined);
}

export function descendants(node: Node, found: Node[] = []): Node[] {
  found.push(node);
  for (const child of children(node)) descendants(child, found);
  return found;
}

/** Such as `t_bool` or `t_function_external_view$…`. */
export function typeOf(node: Node): string {
  return node.typeDescriptions?.typeIdentifier ?? "";
}

export function offsetOf(node: Node): number {
  return Number.parseInt(node.src, 10);
}

export function isConstructor(node: Node): boolean {
  return node.kind === "constructor" || node.isConstructor === true;
}

export interface Callee {
  readonly node: Node;
  /** solc's kind of function: `internal`, `external`, `barecall`, `send`, `require`, … */
  readonly kind: string;
  readonly options: Readonly<Record<string, Node | undefined>>;
}

/** What a call invokes, with its options in either spelling: `f{value: v}` or `f.value(v)`. */
export function calleeOf(call: Node): Callee {
  const options: Record<string, Node | undefined> = {};
  let node = call.expression;
  for (;;) {
    if (node.nodeType === "FunctionCallOptions") {
      for (const [index, name] of node.names.entries()) options[name] = node.options[index];
      node = node.expression;
    } else if (node.nodeType === "FunctionCall" && /^t_function_set(value|gas)/.test(typeOf(node.expression))) {
      options[node.expression.memberName ?? ""] = node.arguments?.[0];
      node = node.expression.expression;
    } else {
      return { node, options, kind: /^t_function_([a-z\d]+)/.exec(typeOf(node))?.[1] ?? "" };
    }
  }
}

function signature(node: Node): string {
  const types = node.parameters.parameters.map((parameter) => typeOf(parameter).replaceAll("calldata", "memory"));
  return `${node.kind ?? node.isConstructor}(${types.join()})`;
}
