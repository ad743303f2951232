/**
 * The one way to change configuration. The change is planned, then written at once and offered for undo, unless
 * `needsReview` says otherwise: then a dialog says in sentences what would happen and writes only on *Apply*.
 * A refusal opens the same dialog.
 */
import { lazy, type ReactNode, Suspense } from "react";
import type { Change, Done } from "../api/changes";
import type { Plan } from "../api/types";
import { texts } from "../app/i18n";

const ApplyBody = lazy(async () => (await Promise.all([import("./ApplyBody"), texts("plan")]))[0]);

export interface ApplyDialogProps {
  title: string;
  /** Always reviewed: it removes something, or can lock people out, in a way that its plan does not show. */
  confirm?: boolean;
  /** The objects to declare and to delete. */
  documents: Change[];
  /** What changes, in the user's words; without them the objects are named. */
  words?: readonly string[];
  /** A consequence that the plan does not show. */
  warning?: ReactNode;
  /** Replaces *Apply* on the button. */
  button?: string | undefined;
  /** The success message, shown with the undo button. */
  said: string;
  /** Replaces the default dry run of one batch, for instance for a revert. */
  foresee?: () => Promise<Plan>;
  /** Replaces the default write of one batch, for instance to send the revision that was read. */
  write?: (why: string) => Promise<Done>;
  close: () => void;
  done: (done: Done) => void;
}

export function ApplyDialog(props: ApplyDialogProps) {
  return (
    <Suspense>
      <ApplyBody {...props} />
    </Suspense>
  );
}
