/** A dashboard on a wall, with the variables and time range from the URL. */
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { builtInDashboard, dashboard, type Model } from "../../api/dashboards";
import { parse } from "../../app/search";
import { titleOfModel } from "../../parts/dashboard/parts";
import { Loading } from "../../parts/Loading";
import { useProblemText } from "../../parts/problemText";
import { Board } from "../dashboards/Board";
import { dashboardSearch } from "../dashboards/search";
import { Head } from "./Head";
import style from "./Wall.module.css";

interface WallDashboardProps {
  screen: string;
  name: string;
  isBuiltIn: boolean;
}

/** Somebody may change it. */
const again = { refetchInterval: 60_000 };
const search = dashboardSearch(parse(window.location.search));
const nothing = () => undefined;

export default function WallDashboard({ isBuiltIn, ...props }: WallDashboardProps) {
  return isBuiltIn ? <BuiltIn {...props} /> : <Own {...props} />;
}

type Named = Omit<WallDashboardProps, "isBuiltIn">;

function Own({ screen, name }: Named) {
  const query = useQuery({ ...dashboard(name), ...again });
  return <Drawn {...{ screen, name }} model={query.data?.spec} error={query.error} />;
}

function BuiltIn({ screen, name }: Named) {
  const { i18n } = useTranslation();
  const query = useQuery(builtInDashboard(name, i18n.language));
  return <Drawn {...{ screen, name }} isBuiltIn model={query.data?.spec} error={query.error} />;
}

interface DrawnProps extends Named {
  model: Model | undefined;
  error: unknown;
  isBuiltIn?: boolean;
}

function Drawn({ screen, name, model, error, isBuiltIn = false }: DrawnProps) {
  const problem = useProblemText(error);
  return (
    <>
      <Head title={model ? titleOfModel(model, name) : name} screen={screen} />
      <main className={style.main}>
        {model ? (
          <Board model={model} search={search} show={nothing} isBuiltIn={isBuiltIn} isWall />
        ) : error ? (
          <p className={style.old} role="alert">
            {problem}
          </p>
        ) : (
          <Loading />
        )}
      </main>
    </>
  );
}
