export function downloadEnv() {
  const file = process.env.TEST_EXTRA_CA_CERTS;
  return { ...process.env, ...(file && { NODE_EXTRA_CA_CERTS: file }) };
}
