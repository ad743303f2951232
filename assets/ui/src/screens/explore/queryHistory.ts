/** The queries run in this browser, newest first, without duplicates. */

export interface Past {
  expr: string;
  /** Milliseconds since the epoch. */
  at: number;
}

const MOST = 60;

export function remember(past: readonly Past[], exprs: readonly string[], at: number): Past[] {
  const current = new Set(exprs);
  const others = past.filter(({ expr }) => !current.has(expr));
  return [...[...current].map((expr) => ({ expr, at })), ...others].slice(0, MOST);
}

/** Accounts that share a browser do not see each other's. */
const key = (user: string) => `wk-explore:${user}`;

export function readPast(user: string): Past[] {
  try {
    const kept: unknown = JSON.parse(localStorage.getItem(key(user)) ?? "[]");
    return Array.isArray(kept) ? kept.filter(isPast) : [];
  } catch {
    return [];
  }
}

function isPast(entry: Partial<Past> | null): entry is Past {
  return typeof entry?.expr === "string" && typeof entry.at === "number";
}

export function keepPast(user: string, past: readonly Past[]): void {
  try {
    if (past.length === 0) localStorage.removeItem(key(user));
    else localStorage.setItem(key(user), JSON.stringify(past));
  } catch {
    // Queries still work if storage is full or blocked.
  }
}
