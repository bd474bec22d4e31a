export const standardFetch = (client) => async (input, init) => {
  const request = new Request(input, init);
  const { pathname, search } = new URL(request.url);
  const { method, headers, redirect } = request;
  const signal = init?.signal ?? input.signal;
  // Buffer the body, because a stream cannot be retried.
  const body = request.body && (await request.arrayBuffer());
  return client.fetch(pathname + search, { method, headers, body, redirect, signal });
};
