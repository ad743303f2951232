/** One form for a remote storage: where it is, what it gets, and how Prometheus signs in there. */
import { Checkbox, Select, TagsInput } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { RemoteStorageResource } from "../../api/remoteStorages";
import { Fold } from "../../parts/Fold";
import { Editor } from "../../parts/form/Editor";
import { MatchersInput } from "../../parts/form/inputs";
import { TextField } from "../../parts/form/TextField";
import { useFields } from "../../parts/form/useFields";
import { AuthorityField, LoginFields } from "../channels/LoginFields";
import { type Draft, draftOf, faultsOf, specOf } from "./draft";
import { TryIt } from "./TryIt";

interface RemoteFormProps {
  existing?: RemoteStorageResource;
  close: (name?: string) => void;
}

export function RemoteForm({ existing, close }: RemoteFormProps) {
  const { t } = useTranslation();
  // The version as loaded: this form's edit is based on it, whatever others save meanwhile.
  const [read] = useState(existing);
  const fields = useFields<Draft>(draftOf(read), faultsOf);
  const { draft, set, field } = fields;
  const spec = specOf(draft, read?.spec);
  const hasMore = draft.ca !== "" || draft.server_name !== "" || draft.protocol !== "1" || draft.read !== "";
  return (
    <Editor
      kind="remote-storage"
      existing={existing}
      fields={fields}
      document={{ kind: "remote-storage", name: draft.name, labels: read?.labels ?? {}, spec }}
      close={close}
      preview={<TryIt name={draft.name} spec={spec} settle={fields.settle} />}
    >
      <TextField
        fields={fields}
        name="url"
        help={t("remote.url_help")}
        label={t("remote.url")}
        type="url"
        withAsterisk
      />
      <MatchersInput
        label={t("remote.matchers")}
        value={draft.matchers}
        change={(matchers) => set({ matchers })}
        field={field("matchers", t("remote.matchers_help"))}
      />
      <LoginFields fields={fields} suggestion={`remote ${draft.name}`} />
      <TagsInput
        {...field("headers", t("remote.headers_help"))}
        label={t("remote.headers")}
        value={draft.headers}
        onChange={(headers) => set({ headers })}
        acceptValueOnBlur
      />
      <Fold title={t("remote.more")} open={hasMore}>
        <AuthorityField fields={fields} />
        <TextField
          fields={fields}
          name="server_name"
          help={t("remote.server_name_help")}
          label={t("remote.server_name")}
        />
        <Select
          {...field("protocol", t("remote.protocol_help"))}
          label={t("remote.protocol")}
          data={["1", "2"]}
          value={draft.protocol}
          onChange={(protocol) => set({ protocol: protocol ?? "1" })}
          allowDeselect={false}
        />
        <TextField
          fields={fields}
          name="read"
          help={t("remote.read_help")}
          label={t("remote.read")}
          type="url"
        />
        {draft.read === "" ? null : (
          <Checkbox
            mt="sm"
            label={t("remote.labelled")}
            checked={draft.labelled}
            onChange={({ currentTarget: { checked } }) => set({ labelled: checked })}
          />
        )}
      </Fold>
    </Editor>
  );
}
