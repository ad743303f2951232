/** Converts between a remote storage's form and its spec. */
import type { ObservedStorage, RemoteStorageResource, RemoteStorageSpec } from "../../api/remoteStorages";
import type { Named } from "../../parts/form/Editor";
import { areMatchers, first, isName, isUrl } from "../../parts/form/rules";
import type { Faults } from "../../parts/form/useFields";
import { basicOf, type LoginDraft, loginFaults } from "../channels/login";

export interface Draft extends Named, LoginDraft {
  url: string;
  matchers: string[];
  /** `name=value` each. */
  headers: string[];
  server_name: string;
  protocol: string;
  /** Empty = nothing is read back. */
  read: string;
  /** Keeps the labels that identify a series' sender. */
  labelled: boolean;
}

export function draftOf(existing: RemoteStorageResource | undefined): Draft {
  const spec: Partial<RemoteStorageSpec> = existing?.spec ?? {};
  const { basic_auth: basic, authorization: token, tls_config: tls, read } = spec;
  return {
    name: existing?.name ?? "",
    title: spec.title ?? "",
    url: spec.url ?? "",
    matchers: spec.matchers ?? [],
    headers: Object.entries(spec.headers ?? {}).map(([name, value]) => `${name}=${value}`),
    login: basic ? "password" : token ? "token" : "none",
    username: basic?.username ?? "",
    secret: basic?.password_secret ?? token?.credentials_secret ?? "",
    ca: tls?.ca ?? "",
    server_name: tls?.server_name ?? "",
    protocol: String(spec.protocol ?? 1),
    read: read?.url ?? "",
    labelled: read?.filter_external_labels ?? true,
  };
}

export function faultsOf(draft: Draft): Faults<Draft> {
  const { name, url, matchers, headers, read } = draft;
  return {
    name: first([name !== "", "required"], [isName(name), "name"]),
    url: first([url !== "", "required"], [isUrl(url), "url"]),
    matchers: first([areMatchers(matchers), "matcher"]),
    headers: first([headers.every((text) => /^\s*[\w-]+\s*=/.test(text)), "pairs"]),
    ...loginFaults(draft),
    read: first([read === "" || isUrl(read), "url"]),
  };
}

const pairOf = (text: string) => {
  const at = text.indexOf("=");
  return [text.slice(0, at).trim(), text.slice(at + 1).trim()] as const;
};

/** Fields that the form does not show are kept from `before`. */
export function specOf(draft: Draft, before: Partial<RemoteStorageSpec> = {}): RemoteStorageSpec {
  const spec: RemoteStorageSpec = { ...before, url: draft.url.trim() };
  const [title, ca, server, read] = [draft.title, draft.ca, draft.server_name, draft.read].map((text) =>
    text.trim(),
  );
  spec.title = title || undefined;
  spec.matchers = draft.matchers.length > 0 ? draft.matchers : undefined;
  spec.headers = draft.headers.length > 0 ? Object.fromEntries(draft.headers.map(pairOf)) : undefined;
  spec.basic_auth = basicOf(draft);
  spec.authorization =
    draft.login === "token" ? { ...before.authorization, credentials_secret: draft.secret } : undefined;
  spec.tls_config =
    ca || server ? given({ ca: ca || undefined, server_name: server || undefined }) : undefined;
  spec.protocol = draft.protocol === "2" ? 2 : undefined;
  spec.read = read
    ? given({ ...before.read, url: read, filter_external_labels: draft.labelled ? undefined : false })
    : undefined;
  return given(spec);
}

/** Drops the unset fields. */
function given<Fields extends object>(fields: Fields): Fields {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as Fields;
}

/** A storage's state in one sentence. */
export type Sentence =
  | { key: "current" | "unknown" | "never" }
  | { key: "behind" | "too_late"; seconds: number }
  | { key: "lost"; count: number };

export function sentenceOf({ state, senders }: ObservedStorage): Sentence {
  const lost = senders.reduce((sum, { failed, dropped }) => sum + failed + dropped, 0);
  const late = senders.flatMap(({ behind_seconds: behind }) => (typeof behind === "number" ? [behind] : []));
  const seconds = Math.max(0, ...late);
  if (state === "losing") return lost > 0 ? { key: "lost", count: lost } : { key: "too_late", seconds };
  if (state !== "behind") return { key: state };
  return seconds >= 60 ? { key: "behind", seconds } : { key: "never" };
}
