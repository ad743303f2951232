import { afterEach, describe, expect, it, vi } from "vitest";
import { call, get, isTransient, onSignedOut, type Problem } from "./http";
import type { Alerts, Of } from "./types";

function respond(status: number, body: unknown, headers: Record<string, string> = {}) {
  const fake = vi.fn<typeof fetch>(async () => new Response(JSON.stringify(body), { status, headers }));
  vi.stubGlobal("fetch", fake);
  return fake;
}
afterEach(() => vi.unstubAllGlobals());

const caught = (promise: Promise<unknown>) =>
  promise.then(
    () => undefined,
    (error: unknown) => error as Problem,
  );

describe("a call of the API", () => {
  it("marks every change as coming from the portal, and no read", async () => {
    const fake = respond(200, {});
    await call("PUT", "/api/v1/session/language", { body: { language: "en" } });
    await call("GET", "/api/v1/targets");
    const [put, read] = fake.mock.calls.map(([, init]) => init?.headers as Record<string, string>);
    expect(put).toMatchObject({ "X-WK-Request": "1", "Content-Type": "application/json" });
    expect(read).not.toHaveProperty("X-WK-Request");
  });

  it("encodes the values of a route's placeholders", async () => {
    const fake = respond(200, {});
    await get("/api/v1/monitors/{id}", { path: { id: "a/b?{id}$&" } });
    expect(new URL(String(fake.mock.calls[0]?.[0])).pathname).toBe("/api/v1/monitors/a%2Fb%3F%7Bid%7D%24%26");
  });

  it("leaves out parameters that are not set", async () => {
    const fake = respond(200, {});
    await call("GET", "/api/v1/observed/targets", {
      params: { q: "", state: undefined, limit: 0, job: "a b" },
    });
    const url = new URL(String(fake.mock.calls[0]?.[0]));
    expect(url.search).toBe("?limit=0&job=a+b");
  });

  it("throws what the server said, with everything a person needs", async () => {
    const errors = [{ path: "target/a/spec/job", code: "WK-1010", message: "there is no scrape-job x" }];
    respond(422, { code: "WK-2010", detail: "1 problem", hint: "Correct it.", errors, request_id: "r1" });
    const problem = await caught(call("PUT", "/api/v1/session/language", { body: { language: "en" } }));
    expect(problem).toMatchObject({
      status: 422,
      code: "WK-2010",
      hint: "Correct it.",
      requestId: "r1",
      errors,
    });
    expect(isTransient(problem)).toBe(false);
  });

  it("throws what Prometheus said of a question that was passed on to it", async () => {
    respond(400, {
      status: "error",
      errorType: "bad_data",
      error: "1:3: parse error: unclosed left parenthesis",
    });
    const problem = await caught(call("GET", "/prometheus/api/v1/query"));
    expect(problem).toMatchObject({ status: 400, message: "1:3: parse error: unclosed left parenthesis" });
  });

  it("survives an error that is no problem document", async () => {
    vi.stubGlobal("fetch", async () => new Response("<html>bad gateway</html>", { status: 502 }));
    const problem = await caught(call("GET", "/api/v1/status"));
    expect(problem).toMatchObject({ status: 502, errors: [] });
    expect(isTransient(problem)).toBe(true);
  });

  it("tells no answer from a refusal", async () => {
    vi.stubGlobal("fetch", async () => Promise.reject(new TypeError("network")));
    const problem = await caught(call("GET", "/api/v1/status"));
    expect(problem?.unreachable).toBe(true);
    expect(isTransient(problem)).toBe(true);
  });

  it("reports a session that ended, except where that is the question", async () => {
    const ended = vi.fn();
    const stop = onSignedOut(ended);
    respond(401, { code: "WK-2020" });
    await caught(call("POST", "/api/v1/session", { quiet: true }));
    expect(ended).not.toHaveBeenCalled();
    await caught(call("GET", "/api/v1/status"));
    expect(ended).toHaveBeenCalledOnce();
    stop();
  });
});

/** Never run: the type check fails if it accepts one of these. */
void [
  // @ts-expect-error: no such route
  () => get("/api/v1/renamed"),
  // @ts-expect-error: no such method
  () => call("DELETE", "/api/v1/status"),
  // @ts-expect-error: a placeholder has no value
  () => get("/api/v1/monitors/{id}"),
  // @ts-expect-error: no such parameter
  () => get("/api/v1/monitors", { params: { renamed: 1 } }),
  // @ts-expect-error: no such field in the request
  () => call("POST", "/api/v1/level", { body: { renamed: 1 } }),
  // @ts-expect-error: no such field in the response
  async () => (await get("/api/v1/status")).renamed,
  // @ts-expect-error: the response of another route
  (): Promise<Alerts> => get("/api/v1/status"),
  // @ts-expect-error: no such field to narrow
  (alert: Of<"Alert", { renamed: "firing" }>) => alert,
];
