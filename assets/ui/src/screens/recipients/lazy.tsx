/** The parts of "Who gets this?" that other screens embed. They load on demand, with their texts. */
import { type ComponentProps, lazy, Suspense, useState } from "react";
import type { Choice, Chosen } from "../../api/recipients";
import { texts } from "../../app/i18n";
import { useMayChange } from "../../app/session";

const Field = lazy(async () => (await Promise.all([import("./ChoiceField"), texts("recipients")]))[0]);
const Card = lazy(async () => (await Promise.all([import("./ChoiceCard"), texts("recipients")]))[0]);
const Project = lazy(async () => (await Promise.all([import("./ProjectChoice"), texts("recipients")]))[0]);

/** The field for the form of `subject`, which is only a kind while it is new. `choice` is set once it is edited. */
export function useWhoGets(subject: string, project: string) {
  const [choice, change] = useState<Choice>();
  const field = useMayChange("policy") ? (
    <Suspense>
      <Field subject={subject} project={project} edited={choice} change={change} />
    </Suspense>
  ) : null;
  const along = ({ kind, name }: { kind: string; name: string }): Chosen[] =>
    choice ? [{ subject: `${kind}/${name}`, recipients: choice }] : [];
  return { field, choice, along };
}

export const WhoGetsCard = (props: ComponentProps<typeof Card>) => (
  <Suspense>
    <Card {...props} />
  </Suspense>
);

export const WhoGetsByProject = (props: ComponentProps<typeof Project>) => (
  <Suspense>
    <Project {...props} />
  </Suspense>
);
