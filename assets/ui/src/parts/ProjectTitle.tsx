/** A project by its title, where the API gives only its name. */
import { useQuery } from "@tanstack/react-query";
import { projects } from "../api/queries";

export function ProjectTitle({ name }: { name: string }) {
  const { data } = useQuery({ ...projects(), select: ({ items }) => items.find((it) => it.name === name) });
  return data?.spec.title || name;
}
