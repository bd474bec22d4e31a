/** The bundled source of `simulation-worker.ts`, which `build.mjs` embeds. */
declare module "worker-program" {
  const text: string;
  // The bundler exports the text of the file.
  export default text;
}
declare module "*.css";
