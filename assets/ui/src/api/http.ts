/**
 * All requests to the server go through here: JSON in and out below the base path, problem documents as exceptions, and
 * the header that every write with a cookie needs.
 */
import type { Method, ParamValue, RequestOf, ResponseOf, Route } from "./routes";
import type { FieldError, ProblemDocument } from "./types";

export type Params = Record<string, ParamValue>;

/** An error response, or a network error (`status` 0). */
export class Problem extends Error {
  readonly status: number;
  readonly code: string | undefined;
  /** What the code means, in the reader's language. */
  readonly title: string | undefined;
  readonly hint: string | undefined;
  readonly errors: FieldError[];
  readonly requestId: string | undefined;

  constructor(document: Partial<ProblemDocument> & { status: number }) {
    super(document.detail ?? document.title ?? "");
    this.name = "Problem";
    this.status = document.status;
    this.code = document.code;
    this.title = document.title;
    this.hint = document.hint;
    this.errors = document.errors ?? [];
    this.requestId = document.request_id;
  }

  /** The node did not respond at all. */
  get unreachable(): boolean {
    return this.status === 0;
  }
}

/** Whether a retry may help: there was no response, or the server is temporarily unavailable. */
export function isTransient(error: unknown): boolean {
  return error instanceof Problem && (error.status === 0 || error.status >= 502);
}

/** The token of a wall link, used instead of a session. */
let token: string | undefined;

/** Sends this token with every further request. */
export function showToken(shown: string): void {
  token = shown;
}

const signedOut = new Set<() => void>();

/** Calls `listener` whenever the server no longer knows our session. */
export function onSignedOut(listener: () => void): () => void {
  signedOut.add(listener);
  return () => signedOut.delete(listener);
}

/** Absolute address of a path of the API, below whatever prefix the portal is served under. */
export function address(path: string, params: Params = {}): string {
  const url = new URL(path.replace(/^\//, ""), document.baseURI);
  for (const [key, value] of Object.entries(params)) {
    if (value !== undefined && value !== null && value !== "") url.searchParams.set(key, String(value));
  }
  return url.toString();
}

/** As `address`, for a route of the API document. */
export const routeAddress: (route: Route<"GET">, params?: Params) => string = address;

interface Transport {
  /** Instead of `body`: a text or a file as it is. */
  text?: { type: string; body: string | Blob };
  headers?: Record<string, string>;
  signal?: AbortSignal | undefined;
  /** The caller handles a rejected session itself (when signing in or checking the session). */
  quiet?: boolean;
  /** Keep the request alive when the page is left. */
  last?: boolean;
  /** Called with the headers of a successful response. */
  seen?: (headers: Headers) => void;
}

export interface Untyped extends Transport {
  /** The values of a route's `{placeholders}`. */
  path?: Record<string, string | number>;
  params?: Params;
  body?: unknown;
}

/** A route with placeholders needs options. */
export type Options<M extends Method, R extends Route<M>> = [R] extends [`${string}{${string}`]
  ? [options: Transport & RequestOf<M, R>]
  : [options?: Transport & RequestOf<M, R>];

/**
 * One JSON request. Throws `Problem`; an aborted request throws what `fetch` throws. The caller may expect a narrower
 * result than the document has, made with `Of`.
 */
export function call<
  M extends Method,
  R extends Route<M>,
  Result extends ResponseOf<M, R> = ResponseOf<M, R>,
>(method: M, route: R, ...[options]: Options<M, R>): Promise<Result> {
  return untypedCall(method, route, options as Untyped);
}

export function get<R extends Route<"GET">, Result extends ResponseOf<"GET", R> = ResponseOf<"GET", R>>(
  route: R,
  ...[options]: Options<"GET", R>
): Promise<Result> {
  return untypedCall("GET", route, options as Untyped);
}

export async function text<R extends Route<"GET">>(route: R, ...[options]: Options<"GET", R>) {
  return (
    await exchange("GET", route, { ...(options as Untyped), headers: { Accept: "text/plain" } })
  ).text();
}

export async function blob<R extends Route<"GET">>(route: R, ...[options]: Options<"GET", R>) {
  return (await exchange("GET", route, options as Untyped)).blob();
}

/** Only for functions that give it types of their own. */
export async function untypedCall<Result>(method: Method, route: string, options?: Untyped): Promise<Result> {
  const body = await (await exchange(method, route, options)).text();
  return (body === "" ? undefined : JSON.parse(body)) as Result;
}

async function exchange(method: Method, route: string, options: Untyped = {}): Promise<Response> {
  const path = route.replace(/\{(\w+)\}/g, (_, name: string) =>
    encodeURIComponent(options.path?.[name] ?? ""),
  );
  const headers: Record<string, string> = {
    Accept: "application/json",
    // The page's language, which may differ from the browser's.
    "Accept-Language": document.documentElement.lang || "en",
    ...options.headers,
  };
  if (method !== "GET") headers["X-WK-Request"] = "1";
  if (token !== undefined) headers.Authorization = `Bearer ${token}`;
  const init: RequestInit = { method, headers, credentials: "same-origin", cache: "no-store" };
  if (options.signal) init.signal = options.signal;
  if (options.last) init.keepalive = true;
  if (options.body !== undefined) {
    headers["Content-Type"] = "application/json";
    init.body = JSON.stringify(options.body);
  } else if (options.text) {
    headers["Content-Type"] = options.text.type;
    init.body = options.text.body;
  }
  const response = await reach(address(path, options.params), init);
  if (response.ok) {
    options.seen?.(response.headers);
    return response;
  }
  if (response.status === 401 && options.quiet !== true) for (const listener of signedOut) listener();
  throw await problemOf(response);
}

async function reach(url: string, init: RequestInit): Promise<Response> {
  try {
    return await fetch(url, init);
  } catch (error) {
    if (init.signal?.aborted) throw error;
    throw new Problem({ status: 0 });
  }
}

async function problemOf(response: Response): Promise<Problem> {
  const document = (await response.json().catch(() => ({}))) as Partial<ProblemDocument> & Refusal;
  const { error, ...said } = document;
  return new Problem({
    title: response.statusText,
    ...(error ? { detail: error } : {}),
    ...said,
    status: response.status,
  });
}

/** Prometheus' error format, for proxied queries. */
interface Refusal {
  error?: string;
}
