import { each, pairs } from "./math-operators.ts";
import type { Computation, Operands, Operator } from "./operator.ts";
import { broadcastPlaces, broadcastShape, TensorType } from "./tensor.ts";

/** Comparisons and choices. True is 1, and false is 0. */
export const LOGIC_OPERATORS: Readonly<Record<string, Operator>> = {
  Equal: (node) => compared(node, (a, b) => a === b),
  Less: (node) => compared(node, (a, b) => a < b),
  LessOrEqual: (node) => compared(node, (a, b) => a <= b),
  Greater: (node) => compared(node, (a, b) => a > b),
  GreaterOrEqual: (node) => compared(node, (a, b) => a >= b),
  And: (node) => compared(node, (a, b) => a !== 0 && b !== 0),
  Or: (node) => compared(node, (a, b) => a !== 0 || b !== 0),
  Not: (node) => each(node, (x) => Number(x === 0)),
  IsNaN: (node) => ({ ...each(node, (x) => Number(Number.isNaN(x))), type: TensorType.bool }),
  Where(node) {
    const condition = node.input(0);
    const yes = node.input(1);
    const no = node.input(2);
    const shape = broadcastShape([condition, yes, no]);
    const inCondition = broadcastPlaces(condition.shape, shape);
    const inYes = broadcastPlaces(yes.shape, shape);
    const inNo = broadcastPlaces(no.shape, shape);
    return {
      shape,
      type: yes.type,
      into(result) {
        for (let at = 0; at < result.length; at++)
          result[at] = condition.data[inCondition[at]] === 0 ? no.data[inNo[at]] : yes.data[inYes[at]];
      },
    };
  },
};

function compared(node: Operands, holds: (a: number, b: number) => boolean): Computation {
  return { ...pairs(node, (a, b) => Number(holds(a, b))), type: TensorType.bool };
}
