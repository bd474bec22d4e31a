export function isCi() {
  return Boolean(process.env.CI);
}

export function workload({ local, ci }) {
  return isCi() ? ci : local;
}

export function runCount(ci) {
  return workload({ local: Math.min(ci, Math.max(10, Math.ceil(ci / 10))), ci });
}
