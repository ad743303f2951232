/** The cluster's nodes, one row each, with adding and removing them. */
import { Alert, Button, Group } from "@mantine/core";
import { IconCrown, IconPlugConnected, IconPlus, IconUserMinus } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { members } from "../../api/queries";
import type { Member, NodeState, Status } from "../../api/types";
import { useMayEverywhere } from "../../app/session";
import { Ago } from "../../parts/Ago";
import { Card } from "../../parts/Card";
import { Chip } from "../../parts/Chip";
import { CopyButton } from "../../parts/Copy";
import { Fold } from "../../parts/Fold";
import { Stale } from "../../parts/Stale";
import { Table } from "../../parts/Table";
import { AddMachine } from "./AddMachine";
import style from "./Cluster.module.css";
import { JoinTokens } from "./JoinTokens";
import { LogLink } from "./LogLink";
import { apart, isSilent } from "./member";
import { NodeChip } from "./NodeChip";
import { RemoveMember } from "./RemoveMember";

/** The open dialog and its member. */
type DialogState = { add: true; instead?: Member } | { remove: Member };

export function Members({ status }: { status: Status }) {
  const { t } = useTranslation();
  const may = useMayEverywhere("admin");
  const query = useQuery({ ...members(), refetchInterval: 3_000 });
  const [dialog, setDialog] = useState<DialogState | null>(null);
  const items = query.data?.items ?? [];
  const different = apart(status.nodes);
  const close = () => setDialog(null);
  return (
    <Card
      title={t("cluster.nodes")}
      action={
        may ? (
          <Button
            size="xs"
            variant="default"
            leftSection={<IconPlus size={15} aria-hidden />}
            onClick={() => setDialog({ add: true })}
          >
            {t("cluster.members.add")}
          </Button>
        ) : null
      }
      flush
    >
      <Stale query={query} title={t("cluster.members.failed")} />
      {different.length > 0 ? (
        <Alert color="red" variant="outline" role="alert" radius={0}>
          {t("cluster.members.apart", { nodes: different.join(", ") })}
        </Alert>
      ) : null}
      <Table
        label={t("cluster.nodes")}
        head={
          <tr>
            <th>{t("cluster.column.node")}</th>
            <th>{t("cluster.column.state")}</th>
            <th>{t("cluster.members.role.title")}</th>
            <th data-wide>{t("cluster.version")}</th>
            <th data-wide>{t("cluster.components")}</th>
            <th>{t("cluster.column.log")}</th>
            {may ? <th>{t("cluster.members.actions")}</th> : null}
          </tr>
        }
      >
        {items.map((member) => (
          <Row key={member.id} member={member} status={status} ask={may ? setDialog : undefined} />
        ))}
      </Table>
      <div className={style.head}>
        <Fold title={t("cluster.members.details")}>
          {status.nodes.map(({ id, name, index, state_hash }) => (
            <div key={id}>
              {t("cluster.members.detail", {
                name,
                id,
                index: index ?? "–",
                hash: state_hash?.slice(0, 10) ?? "–",
              })}
            </div>
          ))}
          {query.data?.audit_head ? <AuditHead head={query.data.audit_head} /> : null}
        </Fold>
      </div>
      {may ? <JoinTokens /> : null}
      {dialog && "add" in dialog ? (
        <AddMachine members={items} instead={dialog.instead} close={close} />
      ) : null}
      {dialog && "remove" in dialog ? (
        <RemoveMember member={dialog.remove} members={items} status={status} close={close} />
      ) : null}
    </Card>
  );
}

/** The audit log's head. Noted elsewhere, it later shows whether an export was truncated. */
function AuditHead({ head }: { head: string }) {
  const { t } = useTranslation();
  const [seq = "", hash = ""] = head.split(":");
  return (
    <div>
      {t("cluster.members.audit_head", { seq })} <code title={hash}>{hash.slice(0, 16)}</code>{" "}
      <CopyButton value={head} />
      <div className={style.under}>{t("cluster.members.audit_head_help")}</div>
    </div>
  );
}

interface RowProps {
  member: Member;
  status: Status;
  /** `undefined` for a read-only account. */
  ask: ((dialog: DialogState) => void) | undefined;
}

function Row({ member, status, ask }: RowProps) {
  const { t } = useTranslation();
  const node = status.nodes.find((each) => each.id === member.id);
  const { name } = member;
  const isAwaited = status.cluster.starting && node?.state === "silent";
  const own = status.components.filter((component) => component.node === member.id);
  const ready = own.filter((component) => component.state === "ready").length;
  return (
    <tr>
      <td>
        <b>{name}</b>
        <div className={style.under}>{member.address}</div>
      </td>
      <td>
        {isAwaited ? "–" : <Standing member={member} state={node?.state} />}
        {(node?.state === "silent" && !isAwaited) || node?.state === "gone" ? (
          <div className={style.under}>
            {t("cluster.seen")} <Ago at={node.last_seen} />
          </div>
        ) : member.lag ? (
          <div className={style.under}>{t("cluster.members.behind", { count: member.lag })}</div>
        ) : null}
      </td>
      <td data-nowrap>
        {member.role === "leader" ? <IconCrown size={15} className={style.crown} aria-hidden /> : null}
        {t(`cluster.members.role.${member.role}`)}
      </td>
      <td data-wide title={node?.commit ?? undefined}>
        {node?.version}
      </td>
      <td data-wide>{t("cluster.ready_of", { ready, all: own.length })}</td>
      <td data-nowrap>
        <LogLink node={member.id} nodeName={name} component="watchkeep" />
      </td>
      {ask ? (
        <td>
          <Group gap={6} wrap="nowrap">
            {isSilent(member) && member.state === "settled" ? (
              <Button
                size="compact-sm"
                variant="default"
                aria-label={t("cluster.members.replace_of", { name })}
                onClick={() => ask({ add: true, instead: member })}
              >
                {t("cluster.members.replace")}
              </Button>
            ) : null}
            <Button
              size="compact-sm"
              variant="default"
              leftSection={<IconUserMinus size={15} aria-hidden />}
              aria-label={t("cluster.members.remove_of", { name })}
              disabled={member.state === "leaving"}
              onClick={() => ask({ remove: member })}
            >
              {t("cluster.members.remove")}
            </Button>
          </Group>
        </td>
      ) : null}
    </tr>
  );
}

function Standing({ member, state }: { member: Member; state: NodeState | undefined }) {
  const { t } = useTranslation();
  if (member.state !== "settled") {
    const text = t(`cluster.members.state.${member.state}`);
    const title = member.text ? { title: member.text } : {};
    return <Chip tone="pending" icon={IconPlugConnected} text={text} {...title} />;
  }
  return <NodeChip state={state ?? (isSilent(member) ? "silent" : "ready")} />;
}
