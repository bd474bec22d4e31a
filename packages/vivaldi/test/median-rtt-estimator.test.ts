import { describe, expect, it } from "vitest";
import { SeededRandom } from "@x/simulator";
import { MedianRttEstimator } from "../src/median-rtt-estimator.ts";

describe("MedianRttEstimator", () => {
  it("uses the first sample as the initial estimate", () => {
    const estimator = new MedianRttEstimator();
    expect(estimator.seconds).toBe(0);

    estimator.observe(0.03);

    expect(estimator.seconds).toBe(0.03);
  });

  it("stays within the range of the samples", () => {
    const random = new SeededRandom(1);
    const estimator = new MedianRttEstimator();

    for (let sample = 0; sample < 1000; sample++) estimator.observe(random.between(0.05, 0.15));

    expect(estimator.seconds).toBeGreaterThan(0.05);
    expect(estimator.seconds).toBeLessThan(0.15);
  });

  it("changes little if one sample in ten is extreme", () => {
    const random = new SeededRandom(1);
    const estimator = new MedianRttEstimator();

    for (let sample = 0; sample < 1000; sample++) {
      estimator.observe(random.chance(0.1) ? 10 : random.between(0.0005, 0.0015));
    }

    expect(estimator.seconds).toBeLessThan(0.002);
  });

  it("recovers from an outlier in the first sample", () => {
    const estimator = new MedianRttEstimator();

    estimator.observe(10);
    for (let sample = 0; sample < 150; sample++) estimator.observe(0.001);

    expect(estimator.seconds).toBeLessThan(0.002);
  });

  it("rises quickly after an unusually low first sample", () => {
    const estimator = new MedianRttEstimator();

    estimator.observe(0.0003);
    for (let sample = 0; sample < 10; sample++) estimator.observe(0.1);

    expect(estimator.seconds).toBeGreaterThan(0.05);
  });

  it("is barely affected by a few late acks after warm-up", () => {
    const estimator = new MedianRttEstimator();

    for (let sample = 0; sample < 20; sample++) estimator.observe(0.001);
    for (let sample = 0; sample < 5; sample++) estimator.observe(10);

    expect(estimator.seconds).toBeLessThan(0.002);
  });

  it("never falls to zero", () => {
    const estimator = new MedianRttEstimator();

    for (let sample = 0; sample < 5000; sample++) estimator.observe(1e-9);

    expect(estimator.seconds).toBe(1e-6);
  });
});
