import { cleanup, fireEvent, screen } from "@testing-library/react";
import { afterEach, expect, it, vi } from "vitest";
import type { MonitorCheck } from "../../api/thresholds";
import { texts } from "../../app/i18n";
import { renderAt } from "../../testing/renderAt";
import AlertThreshold from "./AlertThreshold";
import { documentsOf, draftOf } from "./draft";
import { MonitorChecks } from "./MonitorChecks";

vi.mock("../../app/session", async (original) => ({
  ...(await original<object>()),
  useMayChangeThis: () => true,
}));
vi.mock("../../parts/ApplyDialog", () => ({
  ApplyDialog: ({ documents }: { documents: unknown }) => (
    <pre data-testid="saved">{JSON.stringify(documents)}</pre>
  ),
}));
vi.mock("../rules/Preview", () => ({ Preview: () => null }));
afterEach(cleanup);

const web = { id: "host:web-3", title: "web-3", project: "shop", alerts: [] };
const data = { name: "data", project: "shop", n_monitors: 1, matchers: ['mountpoint="/data"'], value: 2 };
const disk: MonitorCheck = {
  alert: "HostDiskAlmostFull",
  group: "node",
  expr: "free < 10",
  severity: "warning",
  for: "10m",
  op: "<",
  default: 10,
  value: 10,
  never: false,
  thresholds: [data],
  wording: { text: "Disk more than {} full", offset: 100, scale: -1, suffix: "%", part: "mountpoint" },
  current: [{ part: "/", value: 22.3 }],
};

async function serve() {
  await texts("thresholds");
  vi.stubGlobal("fetch", async (url: string) =>
    url.includes("/preview") ? new Response(null, { status: 503 }) : Response.json([disk]),
  );
}

async function save(value: string) {
  fireEvent.change(await screen.findByLabelText("Disk more than …% full"), { target: { value } });
  fireEvent.click(screen.getByRole("button", { name: "Save" }));
}
const saved = () => JSON.parse(screen.getByTestId("saved").textContent ?? "");

it("another disk threshold takes a click on the check, a number and Save", async () => {
  await serve();
  renderAt("/", () => <MonitorChecks monitor={web} />);
  fireEvent.click(await screen.findByRole("button", { name: "Disk more than 90% full" }));
  screen.getByText(/\(now 78% on \/\)/);
  await save("five");
  await save("950");
  expect(screen.queryByTestId("saved")).toBeNull();
  await save("95");
  const [{ name, spec }] = saved();
  expect(name).toMatch(/^host-disk-almost-full-[a-z0-9]+$/);
  const title = "HostDiskAlmostFull: web-3";
  expect(spec).toEqual({ title, project: "shop", alert: disk.alert, monitors: [web.id], value: 5 });
});

it("an alert's page changes the threshold of its own mount point", async () => {
  await serve();
  const labels = { instance: "web-3", job: "node", mountpoint: "/data", fstype: "ext4" };
  renderAt("/", () => <AlertThreshold alert={disk.alert} labels={labels} monitor={web} />);
  fireEvent.click(await screen.findByRole("button", { name: "Change threshold" }));
  expect(await screen.findByLabelText("Disk more than …% full")).toHaveValue("98");
  await save("99");
  expect(saved()).toMatchObject([
    { name: "data", spec: { monitors: [web.id], matchers: data.matchers, value: 1 } },
  ]);
});

it("a selection gets one threshold for each project, and twins are told apart by severity", () => {
  const monitors = [web, { id: "host:db", title: "db", project: "" }];
  const all = [disk, { ...disk, severity: "critical" }];
  const documents = documentsOf(disk, all, monitors, { ...draftOf(disk), never: true });
  const common = { alert: disk.alert, matchers: ['severity="warning"'], never: true };
  expect(documents.map(({ spec }) => spec)).toEqual([
    { ...common, title: "HostDiskAlmostFull: web-3", project: "shop", monitors: [web.id] },
    { ...common, title: "HostDiskAlmostFull: db", monitors: ["host:db"] },
  ]);
  expect(documents[0]?.name).not.toBe(documents[1]?.name);
});
