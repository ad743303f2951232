/** A policy as its form holds it, and as the API takes it. */
import type { PolicyStep } from "../../api/alertActions";
import type { Declared } from "../../api/changes";
import type { Objects, Spec } from "../../api/objects";
import { areMatchers, first, isDuration } from "../../parts/form/rules";
import type { Faults } from "../../parts/form/useFields";
import { type Branch, branchFaults, branchOf, branchSpec, some } from "./branch";
import { type Times, type Timing, timesOf, timesSpec, timingOf, timingSpec } from "./timing";

export interface StepDraft extends PolicyStep {
  /** Tells steps apart while they are written; never saved. */
  id: number;
}

export interface Line extends Times {
  /** Tells lines apart while they are moved; never saved. */
  id: number;
  title: string;
  severities: string[];
  matchers: string[];
  receiver: string;
  steps: StepDraft[];
  continue: boolean;
  /** Fields that the form does not show are preserved. */
  rest: Timing;
}

export interface PolicyDraft extends Branch {
  projects: string[];
  departments: string[];
  lines: Line[];
}

let ids = 0;

export function emptyStep(): StepDraft {
  ids += 1;
  return { id: ids, after: "10m", receiver: "" };
}

export function emptyLine(): Line {
  ids += 1;
  return {
    id: ids,
    title: "",
    severities: [],
    matchers: [],
    receiver: "",
    steps: [],
    continue: false,
    ...timesOf(undefined),
    rest: timingOf(undefined),
  };
}

/** A project's own policy comes before those that it inherits, which have 100 by default. */
const PROJECT_ORDER = "50";

export function policyDraft(
  existing: Objects["policy"] | undefined,
  project: string | undefined,
): PolicyDraft {
  const spec = existing?.spec;
  return {
    ...branchOf(existing),
    ...(spec === undefined && project ? { order: PROJECT_ORDER } : {}),
    projects: spec?.projects ?? (spec === undefined && project ? [project] : []),
    departments: spec?.departments ?? [],
    lines: (spec?.lines ?? []).map(lineDraft),
  };
}

type SpecLine = NonNullable<Spec<"policy">["lines"]>[number];

function lineDraft(line: SpecLine): Line {
  return {
    ...emptyLine(),
    title: line.title ?? "",
    severities: line.severities ?? [],
    matchers: line.matchers ?? [],
    receiver: line.receiver,
    steps: (line.steps ?? []).map((step) => ({ ...emptyStep(), ...step, receiver: step.receiver ?? "" })),
    continue: line.continue ?? false,
    ...timesOf(line),
    rest: timingOf(line),
  };
}

const isWhole = ({ after, receiver, rotation }: PolicyStep) => after !== "" && Boolean(receiver || rotation);

export function policyFaults(draft: PolicyDraft): Faults<PolicyDraft> {
  const steps = draft.lines.flatMap((line) => line.steps);
  return {
    ...branchFaults(draft),
    lines: first(
      [draft.lines.every((line) => line.receiver !== ""), "required"],
      [steps.every(isWhole), "required"],
      [steps.every(({ after }) => isDuration(after)), "duration"],
      [draft.lines.every((line) => areMatchers(line.matchers)), "matcher"],
    ),
  };
}

export function policyDocument(draft: PolicyDraft, existing: Objects["policy"] | undefined): Declared {
  const spec = {
    ...branchSpec(draft),
    ...some({ projects: draft.projects, departments: draft.departments }),
    ...some({ lines: draft.lines.map(lineSpec) }),
  };
  return { kind: "policy", name: draft.name, labels: existing?.labels ?? {}, spec };
}

const stepSpec = ({ after, receiver, rotation }: PolicyStep) =>
  rotation ? { after, rotation } : { after, receiver };

function lineSpec(line: Line) {
  return {
    ...some({ title: line.title.trim(), severities: line.severities, matchers: line.matchers }),
    receiver: line.receiver,
    ...some({ steps: line.steps.map(stepSpec) }),
    ...timesSpec(line),
    ...timingSpec(line.rest),
    ...(line.continue ? { continue: true } : {}),
  };
}
