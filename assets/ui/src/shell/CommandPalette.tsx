/** Finds any monitor, page or action by a part of its name. */
import { Modal, TextInput, useMantineColorScheme } from "@mantine/core";
import { useDebouncedValue } from "@mantine/hooks";
import { IconSearch } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { type NavigateOptions, useNavigate } from "@tanstack/react-router";
import { type KeyboardEvent, type ReactNode, useId, useState } from "react";
import { useTranslation } from "react-i18next";
import { monitors } from "../api/monitors";
import { useSession } from "../app/session";
import { MonitorChip } from "../parts/Chip";
import { useLayer } from "../parts/useLayer";
import style from "./CommandPalette.module.css";
import { useSections } from "./sections";

interface Result {
  text: string;
  note: string;
  chip?: ReactNode;
  /** Where it leads, or what it does. */
  link: NavigateOptions | (() => void);
}

const MONITORS = 8;
/** Each is offered to those who may change its kind. */
const actions = [
  ["monitor", "target", { to: "/monitors/add" }],
  ["website", "target", { to: "/monitors/add/service/$pack", params: { pack: "http" } }],
  ["targets", "target", { to: "/targets/add" }],
  ["silence", "silence", { to: "/silences/new" }],
  ["threshold", "threshold", { to: "/help", search: { page: "thresholds" } }],
  ["project", "project", { to: "/projects" }],
  ["rule", "rule-group", { to: "/rules/new" }],
  ["import", "rule-group", { to: "/rules/import" }],
  ["dashboard", "dashboard", { to: "/dashboards/add/new" }],
  ["channel", "channel", { to: "/channels/new" }],
  ["rotation", "rotation", { to: "/on-call/new" }],
] as const;

function useResults(text: string) {
  const { t } = useTranslation();
  const { sections } = useSections();
  const changes = useSession().session?.changes ?? [];
  const { setColorScheme } = useMantineColorScheme();
  const [q] = useDebouncedValue(text, 120);
  const query = useQuery({ ...monitors({}, { q, limit: MONITORS }), enabled: q !== "" });
  const fixed: Result[] = [
    ...sections.flatMap((section) =>
      section.pages.map(({ to, title }) => ({ text: t(title), note: t(section.title), link: { to } })),
    ),
    { text: t("nav.help"), note: "", link: { to: "/help" } },
    ...actions
      .filter(([, kind]) => changes.includes(kind))
      .map(([name, , link]) => ({ text: t(`palette.actions.${name}`), note: t("palette.action"), link })),
    ...(["dark", "light", "auto"] as const).map((scheme) => ({
      text: t(`shell.theme.${scheme}`),
      note: t("palette.action"),
      link: () => setColorScheme(scheme),
    })),
  ];
  const words = text.toLowerCase().split(/\s+/);
  const matches = (haystack: string) => words.every((word) => haystack.toLowerCase().includes(word));
  // Enter must not open a monitor that was found for an earlier text.
  const isCurrent = text !== "" && q === text && !query.isPlaceholderData;
  const found = (isCurrent ? (query.data?.items ?? []) : []).map(
    ({ id, title, type, project, state }): Result => ({
      text: title,
      note: [t(`monitor.type.${type}`), project].filter(Boolean).join(" · "),
      chip: <MonitorChip state={state} />,
      link: { to: "/monitors/$id", params: { id } },
    }),
  );
  const results = [...fixed.filter((each) => matches(each.text)), ...found];
  const status = query.error
    ? t("monitor.failed")
    : results.length === 0
      ? t(isCurrent && !query.isPending ? "form.nothing_found" : "loading")
      : "";
  return { results, status };
}

export default function CommandPalette({ close }: { close: () => void }) {
  const { t } = useTranslation();
  const navigate = useNavigate();
  const id = useId();
  const [text, setText] = useState("");
  const [position, setPosition] = useState(0);
  const { results, status } = useResults(text.trim());
  const active = Math.min(position, results.length - 1);
  useLayer(true, close);
  const open = (result: Result | undefined) => {
    if (result === undefined) return;
    close();
    if (typeof result.link === "function") result.link();
    else void navigate(result.link);
  };
  const onKeyDown = (event: KeyboardEvent) => {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (event.nativeEvent.isComposing || (step === undefined && event.key !== "Enter")) return;
    event.preventDefault();
    if (step === undefined) return open(results[active]);
    const next = (active + step + results.length) % Math.max(1, results.length);
    setPosition(next);
    document.getElementById(`${id}-${next}`)?.scrollIntoView({ block: "nearest" });
  };
  return (
    <Modal.Root opened onClose={close} closeOnEscape={false} size={600} yOffset="12vh">
      <Modal.Overlay backgroundOpacity={0.45} />
      <Modal.Content aria-label={t("shell.search")} p="xs">
        <TextInput
          data-autofocus
          size="md"
          role="combobox"
          aria-expanded={results.length > 0}
          aria-controls={id}
          aria-activedescendant={active < 0 ? undefined : `${id}-${active}`}
          aria-label={t("palette.hint")}
          placeholder={t("palette.hint")}
          leftSection={<IconSearch size={18} aria-hidden />}
          value={text}
          onChange={({ currentTarget: { value } }) => {
            setText(value);
            setPosition(0);
          }}
          onKeyDown={onKeyDown}
        />
        <div
          id={id}
          role="listbox"
          aria-label={t("palette.results")}
          className={style.results}
          hidden={results.length === 0}
        >
          {results.map((result, index) => (
            // biome-ignore lint/a11y/useKeyWithClickEvents: the field above has the focus and the keys
            <div
              key={`${result.text} ${JSON.stringify(result.link)}`}
              id={`${id}-${index}`}
              role="option"
              tabIndex={-1}
              aria-selected={index === active}
              onMouseMove={() => setPosition(index)}
              onClick={() => open(result)}
            >
              <span>{result.text}</span>
              {result.chip}
              {result.note === result.text ? null : <small>{result.note}</small>}
            </div>
          ))}
        </div>
        <p role="status" className={style.status}>
          {status}
        </p>
      </Modal.Content>
    </Modal.Root>
  );
}
