/** Links to the OpenID provider, if one is declared, and back to the requested page. */

import { Button, Text } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { routeAddress } from "../../api/http";
import { boot } from "../../app/boot";

export function SingleSignOn() {
  const { t } = useTranslation();
  const { oidc } = boot.signIn;
  if (oidc === null) return null;
  return (
    <>
      <Text size="sm" c="dimmed" ta="center" my="sm">
        {t("signin.or")}
      </Text>
      <Button
        component="a"
        href={routeAddress("/api/v1/session/oidc", { next: here() })}
        variant="default"
        size="md"
        fullWidth
      >
        {oidc.title === "" ? t("signin.sso") : oidc.title}
      </Button>
    </>
  );
}

/** The requested page, without the last attempt's URL parameters. */
function here(): string {
  const { pathname, search } = window.location;
  const params = new URLSearchParams(search);
  params.delete("refused");
  const rest = params.toString();
  return rest === "" ? pathname : `${pathname}?${rest}`;
}
