/**
 * Live updates: one event stream, open while the tab is visible. Events only name what changed; the affected queries
 * are refetched, at most once a second.
 */

import type { QueryClient } from "@tanstack/react-query";
import { routeAddress } from "./http";

export type LiveState = "live" | "connecting" | "lost";

export interface Live {
  state: LiveState;
  /** When the stream was last open, in milliseconds since the epoch. */
  heard: number;
}

/** Attempts after which the connection counts as lost; the queries' own polling goes on. */
const PATIENCE = 3;
const RETRY_MS = 3_000;
/** A node sends a heartbeat every two seconds. After this much silence it is frozen or unreachable. */
const SILENCE_MS = 4_000;
const BURST_MS = 1_000;
/** Topics whose events also change what other queries show. */
const alsoAbout: Record<string, readonly string[]> = {
  receipts: ["alerts", "overview"],
  maintenances: ["alerts", "monitors", "overview"],
  pauses: ["alerts", "monitors", "overview"],
  silences: ["alerts", "overview"],
  "rule-groups": ["rules", "overview", "packs"],
  alerts: ["rules", "overview", "monitors"],
  targets: ["overview", "packs", "monitors"],
  users: ["contacts"],
  channels: ["contacts"],
  hosts: ["monitors"],
  exporters: ["packs", "monitors"],
  projects: ["overview"],
  departments: ["overview"],
};

export class LiveStream {
  private live: Live = { state: "connecting", heard: Date.now() };
  private readonly watchers = new Set<() => void>();
  private source: EventSource | undefined;
  private failures = 0;
  private retry: ReturnType<typeof setTimeout> | undefined;
  private silence: ReturnType<typeof setTimeout> | undefined;
  private burst: ReturnType<typeof setTimeout> | undefined;
  /** Whether the node sends heartbeats; older versions do not. */
  private speaks = false;
  private readonly topics = new Set<string>();

  constructor(private readonly queries: QueryClient) {}

  readonly subscribe = (watcher: () => void): (() => void) => {
    this.watchers.add(watcher);
    return () => this.watchers.delete(watcher);
  };
  readonly current = (): Live => this.live;

  /** Opens the stream and follows the tab's visibility; returns how to stop. */
  start(): () => void {
    const follow = () => (document.hidden ? this.close() : this.resume());
    // An open stream may take long to notice that the browser has lost its network.
    const lose = () => this.lose();
    document.addEventListener("visibilitychange", follow);
    window.addEventListener("offline", lose);
    follow();
    return () => {
      document.removeEventListener("visibilitychange", follow);
      window.removeEventListener("offline", lose);
      this.close();
    };
  }

  /** Reconnects at once, for instance when the user presses Retry. */
  resume(): void {
    this.close();
    this.open();
  }

  private open(): void {
    const source = new EventSource(routeAddress("/api/v1/events"));
    this.source = source;
    // A frozen node takes the connection and never answers.
    this.awaitLife(() => this.fail());
    source.onopen = () => {
      if (this.failures > 0) void this.queries.invalidateQueries();
      this.failures = 0;
      clearTimeout(this.silence);
      this.hear();
    };
    source.addEventListener("alive", () => {
      this.speaks = true;
      this.hear();
    });
    source.onmessage = (event) => this.take(event);
    source.addEventListener("change", (event) => this.take(event));
    // The browser's own retry ends for good on an HTTP error, so it is never relied on.
    source.onerror = () => this.fail();
  }

  private close(): void {
    this.source?.close();
    this.source = undefined;
    clearTimeout(this.retry);
    clearTimeout(this.silence);
  }

  private fail(): void {
    this.close();
    this.failures += 1;
    this.set(this.failures >= PATIENCE ? "lost" : "connecting");
    this.retry = setTimeout(() => this.open(), RETRY_MS);
  }

  private awaitLife(missed: () => void): void {
    clearTimeout(this.silence);
    this.silence = setTimeout(missed, SILENCE_MS);
  }

  /** Called on every sign of life. A missing heartbeat is reliable enough to be shown at once. */
  private hear(): void {
    this.set("live");
    if (!this.speaks) return;
    this.awaitLife(() => this.lose());
  }

  private lose(): void {
    this.failures = PATIENCE;
    this.fail();
  }

  private take(event: MessageEvent<string>): void {
    this.hear();
    for (const topic of topicsOf(event.data)) {
      this.topics.add(topic);
      for (const other of alsoAbout[topic] ?? []) this.topics.add(other);
    }
    this.burst ??= setTimeout(() => this.flush(), BURST_MS);
  }

  private flush(): void {
    this.burst = undefined;
    const all = this.topics.has("*");
    const topics = new Set(this.topics);
    this.topics.clear();
    void this.queries.invalidateQueries({
      predicate: ({ queryKey }) => all || topics.has(String(queryKey[0])),
    });
  }

  private set(state: LiveState): void {
    const before = this.live.state;
    this.live = { state, heard: state === "live" ? Date.now() : this.live.heard };
    // Heartbeats must not re-render the page.
    if (state !== before) for (const watcher of this.watchers) watcher();
  }
}

/** Topics of one event; `*` (everything) for one that cannot be read. */
export function topicsOf(data: string): string[] {
  try {
    const { topics, index } = JSON.parse(data) as { topics?: unknown; index?: unknown };
    // An event with an index is a write, so the history has changed too.
    if (Array.isArray(topics)) return [...topics.map(String), ...(index == null ? [] : ["history"])];
  } catch {
    // Falls through: better one refetch too many than a page that is silently old.
  }
  return ["*"];
}
