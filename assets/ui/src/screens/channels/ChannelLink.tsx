/** A channel's title. It is a link only for those who may open the channel. */
import { useQuery } from "@tanstack/react-query";
import { Link } from "@tanstack/react-router";
import { objects } from "../../api/objects";
import { recipientOptions } from "../../api/recipients";
import { useMayChange } from "../../app/session";

export function useChannelTitle(name: string): string {
  return useQuery(recipientOptions()).data?.items.find(({ id }) => id === `channel/${name}`)?.title ?? name;
}

export function ChannelLink({ name }: { name: string }) {
  const title = useChannelTitle(name);
  const readable = useQuery({ ...objects("channel"), enabled: useMayChange("channel") }).data?.items;
  if (!readable?.some((it) => it.name === name)) return title;
  return (
    <Link to="/channels/$name" params={{ name }}>
      {title}
    </Link>
  );
}
