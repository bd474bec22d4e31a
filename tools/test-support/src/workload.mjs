export function isFullSuite() {
  return process.env.TEST_FULL === "1";
}

export function workload({ local, full }) {
  return isFullSuite() ? full : local;
}

export function runCount(full) {
  return workload({ local: Math.min(full, Math.max(10, Math.ceil(full / 10))), full });
}
