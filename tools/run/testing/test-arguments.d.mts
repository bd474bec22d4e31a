/** Returns the program that should get the arguments of `npm test`, or an error message. */
export function routeArguments(
  given: readonly string[],
): { runner: "turbo" | "vitest"; args: string[]; hasFilter: boolean } | { error: string };
