/** Import of existing files, which the server parses: lists of hosts, rule files, configurations. */

import { call } from "./http";
import type { RequestOf } from "./routes";
import type { Of } from "./types";

export type ImportedObject = Of<
  "ImportedObject",
  {
    action: "create" | "update" | "unchanged" | "delete";
  }
>;
export type ImportedFile = Of<"ImportedFile", { objects: ImportedObject[] }>;
export type Imported = Of<"Imported", { files: ImportedFile[] }>;

/** A file as it was chosen, or a text that was pasted. */
export interface Source {
  name: string;
  bytes: Uint8Array;
}

/** Defaults for what a file does not specify. */
export interface Usual {
  project?: string;
  job?: string;
  port?: string;
  old_host?: string;
}

export const textSource = (name: string, text: string): Source => ({
  name,
  bytes: new TextEncoder().encode(text),
});

export async function fileSource(file: File): Promise<Source> {
  return { name: file.name, bytes: new Uint8Array(await file.arrayBuffer()) };
}

/** The text of a source that can be shown and corrected; `undefined` for spreadsheets and old code pages. */
export function textOf({ bytes }: Source): string | undefined {
  try {
    const text = new TextDecoder("utf-8", { fatal: true }).decode(bytes);
    return text.startsWith("PK\u0003\u0004") || text.includes("\0") ? undefined : text;
  } catch {
    return undefined;
  }
}

/** Parses the files, without checking them against the declared state. */
export function readFiles(sources: readonly Source[], usual: Usual, signal?: AbortSignal): Promise<Imported> {
  return send(sources, { ...usual, only_read: true }, signal);
}

/** What importing them would do. */
export function planImport(sources: readonly Source[], usual: Usual, partial: boolean): Promise<Imported> {
  return send(sources, { ...usual, partial, dry_run: true });
}

/** Runs the import as planned under this id, and returns the revision for undoing it. */
export function runImport(sources: readonly Source[], usual: Usual, partial: boolean, plan: string) {
  return send(sources, { ...usual, partial, plan });
}

function send(
  sources: readonly Source[],
  params: RequestOf<"POST", "/api/v1/import">["params"],
  signal?: AbortSignal,
): Promise<Imported> {
  const files = sources.map(({ name, bytes }) => ({ file: name, content: base64(bytes) }));
  return call("POST", "/api/v1/import", { params, body: { files }, signal });
}

/** In chunks, because the number of arguments of a call is limited. */
function base64(bytes: Uint8Array): string {
  let binary = "";
  for (let at = 0; at < bytes.length; at += 8192) {
    binary += String.fromCharCode(...bytes.subarray(at, at + 8192));
  }
  return btoa(binary);
}
