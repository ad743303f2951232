/**
 * Names for the generated types. Where the OpenAPI document has only a string or any value, the documented values are
 * narrowed with `Of`.
 */
import type { AlertAction } from "./alertActions";
import type { components } from "./schema";

/** All of them by name. */
export type Schemas = components["schemas"];
/** Each field of `Known` must be one of `Base`, so one that the server renames or retypes is an error. */
type Within<Base, Known> = { [Field in keyof Known]: Field extends keyof Base ? Base[Field] : never };
/** `Base` with narrower types for some fields. */
type Narrow<Base, Known extends Within<Base, Known>> = Omit<Base, keyof Known> & Known;
/** A schema with narrower types for some fields. */
export type Of<Name extends keyof Schemas, Known extends Within<Schemas[Name], Known>> = Narrow<
  Schemas[Name],
  Known
>;

/** The generated types require a field that has a default, but a stored spec may lack it. */
export type Defaulted<Base, Field extends keyof Base> = Omit<Base, Field> & Partial<Pick<Base, Field>>;

export type Labels = Record<string, string>;
export type ProblemDocument = Schemas["Problem"];
export type FieldError = Schemas["ProblemItem"];
export type Fault = Schemas["FaultLine"];
export type ConfigStatus = Schemas["ConfigLine"];
export type Member = Of<
  "MemberLine",
  { role: "leader" | "voter" | "learner"; state: "settled" | "joining" | "leaving" }
>;
export type Members = Of<"Members", { items: Member[] }>;
export type JoinToken = Of<"JoinTokenLine", { state: "valid" | "used" | "expired" }>;
export type MadeJoinToken = Schemas["MadeJoinToken"];
export type Level = Schemas["Level"];
export type LevelStep = Schemas["LevelStep"];
export type TargetSpec = Schemas["Target"];
export type Project = Schemas["ProjectResource"];
export type Target = Schemas["TargetResource"];

/** `none`: the account's role was deleted. */
export type Role = "none" | "viewer" | "developer" | "operator" | "admin";
export type Session = Of<"Session", { role: Role; everywhere?: Role | null }>;

export type AuditRecord = Of<"AuditLine", { outcome: "done" | "refused" }>;
export type AuditPage = Of<"AuditPage", { items: AuditRecord[] }>;
export type Verified = Schemas["Verified"];
export type SessionLine = Schemas["SessionLine"];
export type User = Of<"UserResource", { spec: Of<"User", { role: string; scope: string[] }> }>;
export type Token = Of<"TokenResource", { spec: Of<"Token", { role: string; scope: string[] }> }>;
export type TokenUse = Schemas["TokenUse"];
export type MadeToken = Schemas["MadeToken"];
export type MadePassword = Schemas["MadePassword"];
export type SignInChecked = Schemas["SignInChecked"];
export type StorageState = Schemas["StorageState"];
export type StorageChecked = Schemas["StorageChecked"];

export type NewFactor = Schemas["NewFactor"];

export type Health = "up" | "down" | "unknown";
export type ObservedTarget = Narrow<Schemas["Page_ObservedTarget"]["items"][number], { state: Health }>;
export type ObservedTargets = Of<"ObservedTargets", { items: ObservedTarget[] }>;

export type ProjectState = "critical" | "warning" | "unknown" | "ok";
export type ProjectHealth = Narrow<
  Schemas["Page_ProjectHealth"]["items"][number],
  { state: ProjectState; why: Why[] }
>;
/** One reason for a state. */
export type Why = Schemas["Why"];
export type Overview = Of<"Overview", { items: ProjectHealth[]; lacking?: Lacking | null }>;
/** Why a failure of notifications might go unnoticed. */
export type Lacking = "no_channel" | "one_channel" | "dns";

export type AlertState = "firing" | "pending" | "silenced" | "inhibited";
export type Alert = Of<
  "Alert",
  {
    state: AlertState;
    receipts: Receipt[];
    timeline?: TimelineEntry[];
  }
>;
/** One thing that happened to an alert. */
export type TimelineEntry = Of<"TimelineEntry", { what: TimelineEvent }>;
export type TimelineEvent =
  | "pending"
  | "firing"
  | "received"
  | "queued"
  | "sent"
  | "delivered"
  | "failed"
  | "silenced"
  | "resolved"
  | "inactive"
  | AlertAction;
export type Alerts = Of<"Alerts", { items: Alert[] }>;

/** The delivery result of one notification over one channel to one recipient. */
export type Receipt = Of<
  "Receipt",
  {
    about: "firing" | "repeat" | "resolved";
    state: ReceiptState;
    attempts: ReceiptAttempt[];
    person?: ReceiptPerson | null;
  }
>;
/** Who a notification is for, and why others do not get it. */
export type ReceiptPerson = Of<
  "ReceiptPerson",
  { not_told: Of<"ReceiptNotTold", { why: "not_on_call" | "away" | "unreachable" }>[] }
>;
export type ReceiptState = "pending" | "delivered" | "accepted" | "failed" | "merged";
export type ReceiptAlert = Schemas["ReceiptAlert"];
export type ReceiptAttempt = Of<
  "ReceiptAttempt",
  {
    outcome: "delivered" | "accepted" | "retry" | "limited" | "rejected" | "unknown" | "sending";
  }
>;
export type Receipts = Of<"Receipts", { items: Receipt[] }>;
export type TemplateDraft = Schemas["TemplateDraft"];

export type ProcessState =
  | "starting"
  | "ready"
  | "unhealthy"
  | "back_off"
  | "stopping"
  | "stopped"
  | "unknown";
export type NodeState = "ready" | "degraded" | "silent" | "gone";
export type ClusterNode = Of<"NodeLine", { state: NodeState }>;
export type Component = Of<"ComponentLine", { state: ProcessState }>;
export type Status = Of<"Status", { nodes: ClusterNode[]; components: Component[] }>;

export type Action = "create" | "update" | "delete";
export type HistoryEntry = Of<"HistoryLine", { action: Action }>;
export type History = Of<"History", { items: HistoryEntry[] }>;

/** `POST /api/v1/apply`: what was done or, with `dry_run=true`, would be. */
export type Plan = Of<
  "Applied",
  {
    changes: Of<"ChangeLine", { action: Action | "unchanged" }>[];
    affected: Affected[];
  }
>;
/** Alerts whose recipients change. */
export type NotifiedLine = Schemas["NotifiedLine"];
export type NotifiedReceiver = Schemas["NotifiedReceiver"];
/** An affected component on one node; `diff` is empty if the file is too large. */
export type Affected = Of<"AffectedLine", { effect: Effect }>;
/** How a component takes new files; `targets` goes without a reload. */
export type Effect = "targets" | "reload" | "restart" | "start" | "stop";

export type Rule = Schemas["Rule"];
export type RuleGroup = Schemas["RuleGroupResource"];
export type RuleTest = Schemas["RuleTestResource"];

export type RuleState = "firing" | "pending" | "unknown" | "inactive" | "disabled";
export type ActiveSeries = Of<"ActiveAlert", { state: "pending" | "firing" }>;
export type RuleAudience = Schemas["RuleAudience"];
export type ObservedRule = Narrow<
  Schemas["Page_ObservedRule"]["items"][number],
  {
    kind: "alerting" | "recording";
    state: RuleState;
    active: ActiveSeries[];
    built_in?: "original" | "changed" | null;
    shared?: Rule;
  }
>;
export type ObservedRules = Of<"ObservedRules", { items: ObservedRule[] }>;

export type PreviewRange = "6h" | "24h" | "7d";
/** Seconds since the epoch and the value; `null` is a gap. */
export type PreviewSeries = Of<"PreviewSeries", { values: [number, number | null][] }>;
export type Preview = Of<"RulePreview", { series: PreviewSeries[] }>;
export type RuleTemplate = Of<"RuleTemplate", { rule: Rule }>;
export type RuleTemplates = Of<"RuleTemplates", { items: RuleTemplate[] }>;
export type Metric = Schemas["RuleMetric"];
export type Metrics = Schemas["RuleMetrics"];
export type Transition = Schemas["AlertChange"];
export type Tested = Schemas["Tested"];
export type TestResult = Schemas["TestResult"];

export type RegionState = Schemas["RegionState"];
export type RegionFigures = Schemas["RegionFigures"];
/** Why a region cannot be reached. */
type RegionMeaning =
  | "secret"
  | "token"
  | "role"
  | "inside"
  | "name"
  | "certificate"
  | "late"
  | "silent"
  | "broken";
export type ObservedRegion = Of<
  "ObservedRegion",
  { lost?: Of<"RegionLost", { meaning: RegionMeaning }> | null }
>;
export type RegionDetail = Of<
  "RegionDetail",
  { lost?: ObservedRegion["lost"]; alerts: Alert[]; receipts: Receipt[] }
>;

export type ShardLine = Schemas["ShardLine"];
export type Shards = Schemas["Shards"];
type Topology = "single" | "alerting" | "ha" | "sharded" | "federated" | "distributed";
export type TopologyStage = Of<
  "TopologyStage",
  {
    topology: Topology;
    needs: ("receiver" | "nodes" | "thanos" | "region" | "place" | "fewer_nodes")[];
    change?: Of<"TopologyChange", { if_match?: string }> | null;
  }
>;
export type TopologyFlow = Of<"TopologyFlow", { what: "scrape" | "alerts" | "queries" | "blocks" }>;
export type TopologyState = Of<
  "TopologyState",
  { here: Topology; stages: TopologyStage[]; flows: TopologyFlow[] }
>;
