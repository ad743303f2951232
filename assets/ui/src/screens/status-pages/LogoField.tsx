/** A logo from a file, as a `data:` URL. The server checks its content. */
import { Button, FileButton, Group, Text } from "@mantine/core";
import { useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import { RemoveRow } from "../../parts/form/RowButtons";

const TYPES = ["image/png", "image/svg+xml"];
const MAX_BYTES = 64 * 1024;

export function LogoField({ logo, change }: { logo: string; change: (logo: string) => void }) {
  const { t } = useTranslation();
  const [isRefused, setRefused] = useState(false);
  const reset = useRef<() => void>(null);
  const read = (file: File | null) => {
    if (!file) return;
    // Otherwise the same file could not be chosen again.
    reset.current?.();
    const fits = TYPES.includes(file.type) && file.size <= MAX_BYTES;
    setRefused(!fits);
    if (!fits) return;
    const reader = new FileReader();
    reader.onload = () => change(String(reader.result));
    reader.onerror = () => setRefused(true);
    reader.readAsDataURL(file);
  };
  return (
    <Group gap="sm">
      <FileButton accept={TYPES.join(",")} resetRef={reset} onChange={read}>
        {(props) => (
          <Button {...props} size="xs" variant="default">
            {t("publish.choose_logo")}
          </Button>
        )}
      </FileButton>
      {logo ? (
        <>
          <img
            src={logo}
            alt={t("publish.logo")}
            height={30}
            style={{ maxWidth: 160, objectFit: "contain" }}
          />
          <RemoveRow label={t("publish.remove", { name: t("publish.logo") })} remove={() => change("")} />
        </>
      ) : null}
      <Text size="xs" c={isRefused ? "var(--mantine-color-error)" : "dimmed"} aria-live="polite">
        {t(isRefused ? "publish.logo_refused" : "publish.logo_help")}
      </Text>
    </Group>
  );
}
