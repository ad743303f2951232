/** Shows a page on this screen without navigation, or creates a link for an unattended screen. */
import { Button, Group, Select, Stack, Text, TextInput } from "@mantine/core";
import { IconDeviceTv, IconLink } from "@tabler/icons-react";
import { useMutation, useQuery, useQueryClient } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { makeWallLink, type WallPage, wallLinks } from "../../api/walls";
import { useScope } from "../../app/useScope";
import { Dialog } from "../../parts/Dialog";
import { ObjectsSelect } from "../../parts/form/inputs";
import { first } from "../../parts/form/rules";
import { useFields } from "../../parts/form/useFields";
import { OneTimeSecret } from "../../parts/OneTimeSecret";
import { ProblemBox } from "../../parts/Problem";
import { scopeOfProjects } from "../users/selected";
import { wallAddress } from "./address";
import { LinkTable } from "./LinkTable";

const DAY_MS = 86_400_000;
/** Days. */
const lives = { month: 30, quarter: 90, year: 365 } as const;
type Life = keyof typeof lives;

interface ShowOnWallProps {
  page: WallPage;
  /** The page's title. */
  title: string;
  close: () => void;
}

export function ShowOnWall({ page, title, close }: ShowOnWallProps) {
  const { t } = useTranslation();
  const navigate = useNavigate();
  const [link, setLink] = useState<string>();
  const links = (useQuery(wallLinks()).data?.items ?? []).filter((link) => link.page === page);
  const here = () => {
    close();
    void navigate({ to: ".", search: (before) => ({ ...before, wall: true }) });
  };
  return (
    <Dialog opened title={t("wall.title", { title })} close={close} size={620}>
      {link ? (
        <OneTimeSecret text={t("wall.made")} secret={link} note={t("wall.once")} close={close} />
      ) : (
        <Stack gap="lg">
          <Group justify="space-between" wrap="nowrap">
            <Text size="sm">{t("wall.here_text")}</Text>
            <Button
              variant="default"
              style={{ flex: "none" }}
              leftSection={<IconDeviceTv size={16} aria-hidden />}
              onClick={here}
            >
              {t("wall.here")}
            </Button>
          </Group>
          <NewLink page={page} made={setLink} />
          {links.length > 0 ? <LinkTable links={links} /> : null}
        </Stack>
      )}
    </Dialog>
  );
}

interface Draft {
  screen: string;
  projects: string[];
}

const check = ({ screen }: Draft) => ({ screen: first([screen.trim() !== "", "required"]) });

function NewLink({ page, made }: { page: WallPage; made: (address: string) => void }) {
  const { t, i18n } = useTranslation();
  const queries = useQueryClient();
  const { project } = useScope();
  const [life, setLife] = useState<Life>("year");
  const start: Draft = { screen: "", projects: project === undefined ? [] : [project] };
  const { draft, set, field, settle } = useFields(start, check);
  const make = useMutation({
    mutationFn: () =>
      makeWallLink({
        title: draft.screen.trim(),
        page,
        scope: scopeOfProjects(draft.projects),
        expires: new Date(Date.now() + lives[life] * DAY_MS).toISOString(),
      }),
    onSuccess: ({ portal, token }) =>
      made(wallAddress(portal || document.baseURI, token, window.location.search, i18n.language)),
    onSettled: () => queries.invalidateQueries({ queryKey: ["tokens"] }),
  });
  const submit = (event: FormEvent) => {
    event.preventDefault();
    if (settle()) make.mutate();
  };
  return (
    <form onSubmit={submit} noValidate>
      <Stack gap="sm">
        <Text size="sm">{t("wall.link_text")}</Text>
        {make.error ? <ProblemBox error={make.error} /> : null}
        <TextInput
          {...field("screen", t("wall.screen_help"))}
          label={t("wall.screen")}
          value={draft.screen}
          withAsterisk
          data-autofocus
          autoComplete="off"
          onChange={({ currentTarget: { value } }) => set({ screen: value })}
        />
        <ObjectsSelect
          kind="project"
          label={t("wall.projects")}
          value={draft.projects}
          change={(projects) => set({ projects })}
          field={field("projects", t("wall.projects_help"))}
          placeholder={t("wall.all")}
        />
        <Select
          label={t("wall.life.title")}
          data={(Object.keys(lives) as Life[]).map((value) => ({ value, label: t(`wall.life.${value}`) }))}
          value={life}
          allowDeselect={false}
          onChange={(value) => setLife((value ?? "year") as Life)}
        />
        <Group justify="flex-end">
          <Button type="submit" loading={make.isPending} leftSection={<IconLink size={16} aria-hidden />}>
            {t("wall.make")}
          </Button>
        </Group>
      </Stack>
    </form>
  );
}
