/**
 * Makes `using` and `await using` call `close`. An async generator's own disposal would not do: it
 * runs no cleanup before the first read, and waits for a pending read, which may never end.
 */
export function disposable<Stream extends object>(
  stream: Stream,
  close: () => void,
): Stream & Disposable {
  return Object.assign(stream, {
    [Symbol.dispose]: close,
    [Symbol.asyncDispose]: async () => close(),
  });
}
