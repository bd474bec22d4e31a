/** The bundled source of `simulation-worker.ts`, which `build.mjs` embeds. */
declare module "worker-program" {
  const text: string;
  // The worker's JavaScript code, as a string.
  export default text;
}
declare module "*.css";
