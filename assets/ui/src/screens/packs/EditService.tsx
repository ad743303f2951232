/** The form of a pack, filled in with what one of its services has. */
import { Anchor, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { packs, serviceForm } from "../../api/packs";
import { known } from "../../app/i18n";
import { Loading } from "../../parts/Loading";
import { Panel } from "../../parts/Panel";
import { Stale } from "../../parts/Stale";
import { PackForm } from "./PackForm";

interface EditServiceProps {
  pack: string;
  service: string;
  title: string;
  editRaw: () => void;
  close: () => void;
}

export default function EditService({ pack: name, service, title, editRaw, close }: EditServiceProps) {
  const { t, i18n } = useTranslation();
  const all = useQuery(packs(known(i18n.language)));
  const form = useQuery({ ...serviceForm(name, service), refetchOnMount: "always" });
  const pack = all.data?.find((it) => it.name === name);
  return (
    <Panel title={t("packs.edit_title", { name: title })} close={close}>
      <Stale query={all.error ? all : form} title={t("form.one_failed")} />
      {pack && form.data && form.isFetchedAfterMount ? (
        <PackForm pack={pack} stored={{ service, ...form.data }} close={close} />
      ) : all.error || form.error ? null : (
        <Loading rows={6} />
      )}
      <Text size="sm" mt="lg">
        <Anchor component="button" type="button" size="sm" onClick={editRaw}>
          {t(
            name === "job" ? "packs.renew_address" : name === "push" ? "packs.renew_token" : "packs.edit_raw",
          )}
        </Anchor>
      </Text>
    </Panel>
  );
}
