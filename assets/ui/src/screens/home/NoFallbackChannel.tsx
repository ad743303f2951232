/** There is no other way to people when the one that is there fails. */
import { Alert } from "@mantine/core";
import { IconSendOff } from "@tabler/icons-react";
import { useTranslation } from "react-i18next";
import type { Lacking } from "../../api/types";
import { TextLink } from "../../parts/links";

export function NoFallbackChannel({ lacking }: { lacking: Lacking }) {
  const { t } = useTranslation();
  return (
    <Alert color="yellow" variant="outline" icon={<IconSendOff aria-hidden />}>
      {t(`projects.home.lacking.${lacking}`)}{" "}
      <TextLink to="/channels" search={true} size="sm" underline="always">
        {t("nav.channels")}
      </TextLink>
    </Alert>
  );
}
