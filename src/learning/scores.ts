import { ln } from "../core/portable-math.ts";
import { mean, populationVariance } from "../core/statistics/descriptive.ts";

type Numbers = readonly number[];

/** The chance that a row with label 1 has a higher forecast than one with label 0. A tie counts half. */
export function auc(forecasts: Numbers, labels: Numbers): number {
  return 0.5 + mean(aucTerms(forecasts, labels));
}

/**
 * What each row adds to the AUC beyond a half, such that their mean is the AUC less 0.5: the product of its centred rank
 * and its centred label. All are 0 if there is only one class.
 */
export function aucTerms(forecasts: Numbers, labels: Numbers): number[] {
  const order = [...forecasts.keys()].sort((a, b) => forecasts[a] - forecasts[b]);
  const share = mean(labels);
  const terms = forecasts.map(() => 0);
  for (let from = 0, to = 1; from < order.length; from = to++) {
    while (to < order.length && forecasts[order[to]] === forecasts[order[from]]) to++;
    const rank = (from + to) / 2 / order.length - 0.5;
    for (let at = from; at < to; at++)
      terms[order[at]] = (rank * (labels[order[at]] - share)) / (share * (1 - share)) || 0;
  }
  return terms;
}

/** By row; their mean is Pearson's correlation, or 0 if either side is constant. */
export function correlationTerms(forecasts: Numbers, outcomes: Numbers): number[] {
  const other = standardised(outcomes);
  return standardised(forecasts).map((value, at) => value * other[at]);
}

/** For probabilities this is Brier's score. */
export function squaredError(forecasts: Numbers, outcomes: Numbers): number {
  return mean(forecasts.map((value, at) => (value - outcomes[at]) * (value - outcomes[at])));
}

/** A forest can be certain and wrong, so probabilities are kept off 0. */
export function logLoss(forecasts: Numbers, labels: Numbers): number {
  return -mean(forecasts.map((value, at) => ln(Math.max(1e-15, labels[at] === 1 ? value : 1 - value))));
}

function standardised(values: Numbers): number[] {
  if (values.every((value) => value === values[0])) return values.map(() => 0);
  const middle = mean(values);
  const deviation = Math.sqrt(populationVariance(values));
  return values.map((value) => (value - middle) / deviation);
}
