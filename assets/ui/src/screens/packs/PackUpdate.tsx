/** Offers the newer version of a pack that a bundle has brought. */
import { Alert, Button } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { foreseeUpdate, type Pack, updatePack } from "../../api/packs";
import { useMayChange } from "../../app/session";
import { ApplyDialog } from "../../parts/ApplyDialog";

export function PackUpdate({ pack: { name, title, update } }: { pack: Pack }) {
  const { t } = useTranslation();
  const may = useMayChange("pack-definition");
  const [isOpen, setOpen] = useState(false);
  if (!update || !may) return null;
  return (
    <Alert role="status" mb="md">
      <p>{t("packs.update_available", { version: update })}</p>
      <Button size="compact-sm" variant="default" onClick={() => setOpen(true)}>
        {t("packs.update")}
      </Button>
      {isOpen ? (
        <ApplyDialog
          confirm
          title={t("packs.update_title", { pack: title, version: update })}
          documents={[{ kind: "pack-definition", name, spec: {} }]}
          foresee={() => foreseeUpdate(name)}
          write={(why) => updatePack(name, why)}
          said={t("packs.updated", { pack: title })}
          close={() => setOpen(false)}
          done={() => setOpen(false)}
        />
      ) : null}
    </Alert>
  );
}
