/** The passphrase of backups. */
import { PasswordInput } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { SHORTEST_PASSPHRASE } from "../../api/backups";

export const isLongEnough = (passphrase: string) => [...passphrase].length >= SHORTEST_PASSPHRASE;

interface PassphraseFieldProps {
  value: string;
  change: (value: string) => void;
  placeholder?: string | undefined;
}

export function PassphraseField({ value, change, placeholder }: PassphraseFieldProps) {
  const { t } = useTranslation();
  return (
    <PasswordInput
      label={t("cluster.backups.passphrase")}
      description={t("cluster.backups.passphrase_help", { n: SHORTEST_PASSPHRASE })}
      placeholder={placeholder}
      autoComplete="new-password"
      data-autofocus
      value={value}
      onChange={({ currentTarget }) => change(currentTarget.value)}
    />
  );
}
