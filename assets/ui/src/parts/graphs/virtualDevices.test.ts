import { expect, it } from "vitest";
import { noMount } from "./virtualDevices";

it("hides the layers of containers, but not a disk for their volumes", () => {
  const hidden = new RegExp(`^(${noMount.split('"')[1]})$`);
  const disks = ["docker/volumes", "containers/storage/volumes"];
  const layers = ["docker/overlay2/x/merged", "docker/zfs/graph/x"];
  expect([...disks, ...layers].filter((path) => !hidden.test(`/var/lib/${path}`))).toEqual(disks);
});
