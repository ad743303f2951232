/** The escalation steps of a line: who is notified next while nobody acknowledges. */
import { Stack, Text, TextInput } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { Row } from "../../parts/form/Row";
import { AddRow, RemoveRow } from "../../parts/form/RowButtons";
import { isDuration } from "../../parts/form/rules";
import { ReceiverSelect } from "../people/ReceiverSelect";
import { nameOf } from "../recipients/receiver";
import { emptyStep, type StepDraft } from "./policy";
import style from "./Routes.module.css";

interface PolicyStepsProps {
  steps: StepDraft[];
  change: (steps: StepDraft[]) => void;
}

export function PolicySteps({ steps, change }: PolicyStepsProps) {
  const { t } = useTranslation();
  const put = (id: number, step: Partial<StepDraft>) =>
    change(steps.map((each) => (each.id === id ? { ...each, ...step } : each)));
  return (
    <Stack gap="xs" role="group" aria-label={t("routes.steps.title")}>
      <Text size="sm" fw={500}>
        {t("routes.steps.title")}
      </Text>
      <Text size="xs" c="dimmed">
        {t("routes.steps.help")}
      </Text>
      {steps.map(({ id, after, receiver, rotation }, at) => (
        <div key={id}>
          <div className={style.lineHead}>
            <span>{t("routes.steps.step", { number: at + 1 })}</span>
            <RemoveRow
              label={t("routes.steps.remove", { number: at + 1 })}
              remove={() => change(steps.filter((each) => each.id !== id))}
            />
          </div>
          <Row>
            <TextInput
              label={t("routes.steps.after")}
              placeholder="10m"
              value={after}
              error={!isDuration(after)}
              onChange={({ currentTarget: { value } }) => put(id, { after: value.trim() })}
            />
            <ReceiverSelect
              label={t("routes.steps.receiver")}
              value={rotation ? `rotation/${rotation}` : (receiver ?? "")}
              change={(to) =>
                put(
                  id,
                  to.includes("/")
                    ? { receiver: "", rotation: nameOf(to) }
                    : { receiver: to, rotation: null },
                )
              }
              takesRotation
            />
          </Row>
        </div>
      ))}
      <AddRow add={() => change([...steps, emptyStep()])}>{t("routes.steps.add")}</AddRow>
    </Stack>
  );
}
