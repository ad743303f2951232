/** What an import would do, in the form in which every change is shown. */
import type { Imported, ImportedObject } from "../../api/import";
import type { Plan } from "../../api/types";

/** The accepted files' objects, each once, except unchanged ones. */
export function changesOf(response: Imported): ImportedObject[] {
  const objects = response.files.filter((file) => !file.left_out).flatMap((file) => file.objects);
  const changed = objects.filter((object) => object.action !== "unchanged");
  return [...new Map(changed.map((object) => [`${object.kind}/${object.name}`, object])).values()];
}

export function planOf(response: Imported): Plan {
  const changes = changesOf(response).map(({ kind, name, action, diff }) => ({
    kind,
    name,
    action,
    diff: diff ?? "",
  }));
  return {
    dry_run: true,
    index: null,
    changes,
    affected: [],
    notified: [],
    errors: [],
    warnings: response.warnings,
  };
}
