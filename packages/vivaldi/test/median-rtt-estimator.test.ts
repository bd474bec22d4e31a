import { describe, expect, it } from "vitest";
import { SeededRandom } from "@x/simulator";
import { MedianRttEstimator } from "../src/median-rtt-estimator.ts";

describe("TypicalRtt", () => {
  it("is the first sample at first", () => {
    const typical = new MedianRttEstimator();
    expect(typical.seconds).toBe(0);

    typical.observe(0.03);

    expect(typical.seconds).toBe(0.03);
  });

  it("stays among the values that are measured", () => {
    const random = new SeededRandom(1);
    const typical = new MedianRttEstimator();

    for (let sample = 0; sample < 1000; sample++) typical.observe(random.between(0.05, 0.15));

    expect(typical.seconds).toBeGreaterThan(0.05);
    expect(typical.seconds).toBeLessThan(0.15);
  });

  it("changes little if one sample in ten is extreme", () => {
    const random = new SeededRandom(1);
    const typical = new MedianRttEstimator();

    for (let sample = 0; sample < 1000; sample++) {
      typical.observe(random.chance(0.1) ? 10 : random.between(0.0005, 0.0015));
    }

    expect(typical.seconds).toBeLessThan(0.002);
  });

  it("corrects a wrong first sample soon", () => {
    const typical = new MedianRttEstimator();

    typical.observe(10);
    for (let sample = 0; sample < 150; sample++) typical.observe(0.001);

    expect(typical.seconds).toBeLessThan(0.002);
  });

  it("reaches far members soon after a first sample from the same rack", () => {
    const typical = new MedianRttEstimator();

    typical.observe(0.0003);
    for (let sample = 0; sample < 10; sample++) typical.observe(0.1);

    expect(typical.seconds).toBeGreaterThan(0.05);
  });

  it("hardly follows a few late acks, once it is known", () => {
    const typical = new MedianRttEstimator();

    for (let sample = 0; sample < 20; sample++) typical.observe(0.001);
    for (let sample = 0; sample < 5; sample++) typical.observe(10);

    expect(typical.seconds).toBeLessThan(0.002);
  });

  it("never falls to zero", () => {
    const typical = new MedianRttEstimator();

    for (let sample = 0; sample < 5000; sample++) typical.observe(1e-9);

    expect(typical.seconds).toBe(1e-6);
  });
});
