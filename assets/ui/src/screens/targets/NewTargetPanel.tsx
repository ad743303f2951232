import { useTranslation } from "react-i18next";
import { apply } from "../../api/changes";
import { useScope } from "../../app/useScope";
import { NeedsRight } from "../../parts/NeedsRight";
import { Panel } from "../../parts/Panel";
import { emptyDraft } from "./draft";
import { TargetForm } from "./TargetForm";

export function NewTargetPanel({ close, added }: { close: () => void; added: (name: string) => void }) {
  const { t } = useTranslation();
  const scope = useScope();
  return (
    <Panel title={t("targets.add")} close={close}>
      <NeedsRight kind="target">
        <TargetForm
          start={{ ...emptyDraft, project: scope.project ?? "" }}
          write={apply}
          said={(name) => t("targets.added", { name })}
          done={added}
          cancel={close}
        />
      </NeedsRight>
    </Panel>
  );
}
