import { expect, test } from "vitest";
import { Propagator } from "./propagator.ts";

/** G at these lags, with τ = 1. */
function responses(exponent: number, lags: readonly number[]): number[] {
  const propagator = new Propagator({ exponent, halfLifeNs: Math.exp(Math.LN2 / exponent) - 1 });
  return lags.map((lag, at) => {
    propagator.advance(at === 0 ? 1 : 0, at === 0 ? lag : lag - lags[at - 1]);
    return propagator.value;
  });
}

test.each([0.1, 0.25, 1])("a push decays with the exponent %f over nine decades", (exponent) => {
  const lags = [0, 1, 30, 1e3, 1e6, 1e9];
  for (const [at, found] of responses(exponent, lags).entries())
    expect(Math.abs(Math.log(found) + exponent * Math.log(1 + lags[at]))).toBeLessThan(3e-3);
});

test("if order flow has the autocorrelation exponent γ = 0.5, only β = (1 - γ) / 2 gives a flat signature plot", () => {
  const lags = Array.from({ length: 1_001 }, (_, lag) => lag);
  // Such a flow is noise that was fractionally integrated with d = 0.25. These are its responses to one shock.
  const flow = [1];
  for (const lag of lags.slice(1)) flow.push((flow[lag - 1] * (lag - 0.75)) / lag);
  const slopeOf = (exponent: number): number => {
    const kernel = responses(exponent, lags);
    const price = lags.map((lag) => flow.slice(0, lag + 1).reduce((sum, push, at) => sum + push * kernel[lag - at], 0));
    const variance = (span: number): number =>
      price.map((now, at) => now - (price[at - span] ?? 0)).reduce((sum, move) => sum + move * move, 0) / span;
    return Math.log10(variance(200) / variance(20));
  };
  expect(slopeOf(0.25)).toBeCloseTo(0, 1);
  expect(slopeOf(0.1)).toBeGreaterThan(0.2);
  expect(slopeOf(0.5)).toBeLessThan(-0.2);
});
