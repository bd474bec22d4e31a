/** Lets TypeScript accept imports of CSS files, which the build bundles with the dashboard. */
declare module "*.css";
