/** The checklist of a new cluster on the overview, loaded while something is left of it. */
import { useQuery } from "@tanstack/react-query";
import { useSearch } from "@tanstack/react-router";
import { lazy, Suspense, useState } from "react";
import { firstSteps } from "../../api/firstSteps";
import { texts } from "../../app/i18n";
import { useMayEverywhere } from "../../app/session";

const FirstSteps = lazy(async () => {
  const [module] = await Promise.all([import("./FirstSteps"), texts("first")]);
  return { default: module.FirstSteps };
});

export function RemainingSteps() {
  const admin = useMayEverywhere("admin");
  const wall = useSearch({ strict: false, select: ({ wall }) => wall === true });
  const { data } = useQuery({ ...firstSteps(), enabled: admin && !wall });
  const [held, hold] = useState(false);
  if (data === undefined || wall || !(data.open || held)) return null;
  return (
    <Suspense>
      <FirstSteps steps={data} hold={hold} />
    </Suspense>
  );
}
