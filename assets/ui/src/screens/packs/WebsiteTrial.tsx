/** Requests a website once, and says why its check would fail and what to do about it. */
import { Alert, Anchor, Button, Group } from "@mantine/core";
import { useMutation, useQuery } from "@tanstack/react-query";
import { useEffect } from "react";
import { useTranslation } from "react-i18next";
import { serviceForm, tryWebsite } from "../../api/packs";
import { ProblemBox } from "../../parts/Problem";
import { type Draft, listOf, textOf } from "./draft";

/** The trial is a plain GET, and would say nothing about a check with these. */
const UNSUPPORTED = ["method", "headers", "body", "user", "token", "json_path"];

function requestOf(draft: Draft, address: string | undefined) {
  if (!address || UNSUPPORTED.some((field) => textOf(draft, field) !== "")) return undefined;
  const [project, contains, excludes, ca] = ["project", "contains", "excludes", "ca"].map((it) =>
    textOf(draft, it),
  );
  return {
    address,
    project,
    contains,
    excludes,
    ca,
    status: listOf(draft, "status"),
    insecure: textOf(draft, "insecure") === "true",
  };
}

export function WebsiteTrial({ draft, set }: { draft: Draft; set: (change: Draft) => void }) {
  const { t } = useTranslation();
  const [address, ...others] = listOf(draft, "targets");
  const request = requestOf(draft, address);
  const trial = useMutation({ mutationFn: tryWebsite });
  // biome-ignore lint/correctness/useExhaustiveDependencies: a change of the form outdates the result
  useEffect(trial.reset, [JSON.stringify(request)]);
  const { finding, detail = "" } = trial.data ?? {};
  const isFollowed = finding === "redirect" && !request?.contains && !request?.excludes;
  const result = isFollowed ? "followed" : finding;
  return (
    <>
      <Group>
        <Button
          variant="default"
          disabled={!request}
          loading={trial.isPending}
          onClick={() => request && trial.mutate(request)}
        >
          {t("packs.trial.run")}
        </Button>
      </Group>
      {trial.error ? <ProblemBox error={trial.error} /> : null}
      {result ? (
        <Alert
          role="status"
          variant="outline"
          color={result === "up" ? "green" : ["followed", "blocked"].includes(result) ? "blue" : "yellow"}
        >
          {others.length > 0 ? `${t("packs.trial.only_first")} ` : null}
          {t(`packs.trial.finding.${result}`, { detail })}{" "}
          {finding === "redirect" ? (
            <Anchor
              component="button"
              type="button"
              size="sm"
              underline="always"
              onClick={() => set({ targets: [detail, ...others] })}
            >
              {t("packs.trial.use_address")}
            </Anchor>
          ) : null}
        </Alert>
      ) : null}
    </>
  );
}

interface WebsiteAdviceProps {
  service: string;
  address: string;
  /** A different reason starts a new trial. */
  reason: string;
  edit: () => void;
}

/** For a website that is down only because of how it is checked. The prober cannot tell these cases. */
export function WebsiteAdvice({ service, address, reason, edit }: WebsiteAdviceProps) {
  const { t } = useTranslation();
  // The page's details fetch it, and know when the service is being removed.
  const form = useQuery({ ...serviceForm("http", service), enabled: false }).data;
  const request = form && form.sealed.length === 0 ? requestOf(form.values, address) : undefined;
  const { data } = useQuery({
    queryKey: ["website-trial", request, reason],
    queryFn: () => (request ? tryWebsite(request) : null),
    enabled: Boolean(request?.contains || request?.excludes),
    staleTime: Number.POSITIVE_INFINITY,
    retry: false,
  });
  if (data?.finding !== "redirect" && data?.finding !== "encoding") return null;
  return (
    <p>
      {t(`packs.trial.finding.${data.finding}`, { detail: data.detail })}{" "}
      <Anchor component="button" type="button" size="sm" underline="always" onClick={edit}>
        {t("packs.trial.edit")}
      </Anchor>
    </p>
  );
}
