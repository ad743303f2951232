/**
 * All requests to the server go through here: JSON in and out below the base path, problem documents as exceptions, and
 * the header that every write with a cookie needs.
 */
import type { FieldError, ProblemDocument } from "./types";

export type Params = Record<string, string | number | boolean | undefined | null>;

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

export interface Call {
  params?: Params;
  body?: unknown;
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

/** One JSON request. Throws `Problem`; an aborted request throws what `fetch` throws. */
export async function call<Answer>(method: string, path: string, options: Call = {}): Promise<Answer> {
  const body = await (await exchange(method, path, options)).text();
  return (body === "" ? undefined : JSON.parse(body)) as Answer;
}

export async function exchange(method: string, path: string, options: Call): Promise<Response> {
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

export const get = <Answer>(path: string, params?: Params, signal?: AbortSignal) =>
  call<Answer>("GET", path, { ...(params ? { params } : {}), signal });

export const text = (path: string, params?: Params, signal?: AbortSignal) =>
  exchange("GET", path, { ...(params ? { params } : {}), signal, headers: { Accept: "text/plain" } }).then(
    (response) => response.text(),
  );
