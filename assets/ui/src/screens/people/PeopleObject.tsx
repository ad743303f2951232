/** The drawer of a person or a team. */
import { useNavigate, useParams } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { Missing } from "../../app/Missing";
import { ObjectPanel } from "../../parts/form/ObjectPanel";
import { PersonPanel } from "./PersonPanel";
import { TeamForm } from "./TeamForm";

export function PeopleObject() {
  const { t } = useTranslation();
  const navigate = useNavigate();
  const { kind, name } = useParams({ strict: false });
  const leave = () => void navigate({ to: "/people", search: true });
  const common = { name, close: leave };
  switch (kind) {
    case "team":
      return (
        <ObjectPanel key={name} kind="team" title={t("people.new.teams")} {...common}>
          {(existing) => <TeamForm existing={existing} close={leave} />}
        </ObjectPanel>
      );
    case "contact":
    case "user":
      return <PersonPanel key={name} by={kind} {...common} />;
    default:
      return <Missing />;
  }
}
