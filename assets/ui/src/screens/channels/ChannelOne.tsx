/** A channel's drawer: test it, edit it, and see its deliveries. */
import { Group } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { getRouteApi, useNavigate } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { notifications } from "../../api/notifications";
import { titleOf } from "../../api/objects";
import { ObjectPanel } from "../../parts/form/ObjectPanel";
import { LastSent } from "../../parts/LastSent";
import { TextLink } from "../../parts/links";
import { TestButton } from "../../parts/TestButton";
import { Kind } from "./Kind";
import { ServiceForm } from "./ServiceForm";

const route = getRouteApi("/channels/$name");

export function ChannelOne() {
  const { t } = useTranslation();
  const { name } = route.useParams();
  const navigate = useNavigate();
  const newest = useQuery(notifications({}, { channel: name, limit: 50 })).data?.items;
  const close = () => void navigate({ to: "/channels" });
  return (
    <ObjectPanel key={name} kind="channel" name={name} title={name} close={close}>
      {(existing) =>
        existing === undefined ? null : (
          <>
            <Group mb="lg" gap="md" align="center">
              <Kind kind={existing.spec.type} />
              <TestButton
                kind="channel"
                name={name}
                title={titleOf(existing)}
                spec={existing.spec}
                size="sm"
              />
              <LastSent receipts={newest} />
              <TextLink size="sm" to="/notifications" search={{ channel: name }}>
                {t("channels.receipts")}
              </TextLink>
            </Group>
            <ServiceForm kind={existing.spec.type} existing={existing} close={close} />
          </>
        )
      }
    </ObjectPanel>
  );
}
