/** Adds a comment to an alert for whoever looks at it next. */
import { Button, Textarea } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { comment } from "../../api/alertActions";
import { ProblemBox } from "../../parts/Problem";
import style from "./Alerts.module.css";
import { useAlertAction } from "./useAlertAction";

/** The API's length limit. */
const MOST = 2000;

export function Comment({ fingerprint }: { fingerprint: string }) {
  const { t } = useTranslation();
  const [text, setText] = useState("");
  const action = useAlertAction();
  const submit = () => action.mutate(() => comment(fingerprint, text), { onSuccess: () => setText("") });
  return (
    <form
      className={style.comment}
      onSubmit={(event) => {
        event.preventDefault();
        submit();
      }}
    >
      <Textarea
        label={t("alerts.care.comment")}
        placeholder={t("alerts.care.comment_hint")}
        value={text}
        maxLength={MOST}
        autosize
        minRows={1}
        maxRows={8}
        onChange={(event) => setText(event.currentTarget.value)}
      />
      <Button
        type="submit"
        size="xs"
        variant="default"
        mt="xs"
        disabled={text.trim() === ""}
        loading={action.isPending}
      >
        {t("alerts.care.say")}
      </Button>
      {action.error ? <ProblemBox error={action.error} title={t("alerts.care.failed")} /> : null}
    </form>
  );
}
