/** Shows in the title and icon of the browser's tab that monitors are down. */
import { useQuery } from "@tanstack/react-query";
import { useEffect } from "react";
import { useTranslation } from "react-i18next";
import { monitors } from "../api/monitors";
import { useScope } from "../app/useScope";
import outageIcon from "./outage.svg?no-inline";

export default function TabStatus() {
  const { t } = useTranslation();
  const { data } = useQuery({
    ...monitors(useScope(), { state: "down", limit: 1 }),
    // A hidden tab has no event stream.
    refetchIntervalInBackground: true,
  });
  const prefix = data?.total ? `(${t("monitor.n_down", { n: data.total })}) ` : "";
  useEffect(() => (prefix ? markTab(prefix) : undefined), [prefix]);
  return null;
}

/** Returns the function that restores the tab. */
function markTab(prefix: string) {
  const icon = document.querySelector("link[rel=icon]");
  const usual = icon?.getAttribute("href") ?? "";
  icon?.setAttribute("href", outageIcon);
  const mark = () => {
    if (document.title && !document.title.startsWith(prefix)) document.title = prefix + document.title;
  };
  mark();
  // Each page sets its own title.
  const observer = new MutationObserver(mark);
  observer.observe(document.head, { childList: true, characterData: true, subtree: true });
  return () => {
    observer.disconnect();
    icon?.setAttribute("href", usual);
    document.title = document.title.replace(prefix, "");
  };
}
