import { QueryClient, QueryClientProvider } from "@tanstack/react-query";
import { cleanup, render, screen } from "@testing-library/react";
import { afterEach, expect, it, vi } from "vitest";
import { Problem } from "../api/http";
import { prefer } from "../app/i18n";
import { Coded } from "./Coded";
import { useProblemText } from "./problemText";

afterEach(async () => {
  cleanup();
  vi.unstubAllGlobals();
  await prefer("en");
});

const fault = { code: "WK-3016", message: "prometheus has exited" };
const refused = new Problem({ status: 403, code: "WK-2022", title: "没有权限", detail: "needs operator" });

function Message() {
  return (
    <>
      <p>{useProblemText(refused)}</p>
      <p>
        <Coded said={fault} />
      </p>
    </>
  );
}

function show() {
  const fake = vi.fn<typeof fetch>(async () => Response.json([{ code: "WK-3016", title: "组件离线" }]));
  vi.stubGlobal("fetch", fake);
  render(
    <QueryClientProvider client={new QueryClient()}>
      <Message />
    </QueryClientProvider>,
  );
  return fake;
}

it("says in Chinese what a code means, before the server's own words", async () => {
  await prefer("zh");
  const fake = show();
  expect(await screen.findByText("组件离线：prometheus has exited")).toBeInTheDocument();
  expect(screen.getByText("没有权限：needs operator")).toBeInTheDocument();
  expect(fake.mock.calls[0]?.[1]?.headers).toMatchObject({ "Accept-Language": "zh" });
});

it("leaves English as it is, and asks for nothing", () => {
  const fake = show();
  expect(screen.getByText("prometheus has exited")).toBeInTheDocument();
  expect(screen.getByText("needs operator")).toBeInTheDocument();
  expect(fake).not.toHaveBeenCalled();
});

it("sets what the server has between backticks as code", () => {
  const { container } = render(
    <QueryClientProvider client={new QueryClient()}>
      <Coded said={{ code: "WK-1040", message: "no target exposes `probe_success`, nor <b>`" }} />
    </QueryClientProvider>,
  );
  expect(container.innerHTML).toBe("no target exposes <code>probe_success</code>, nor &lt;b&gt;`");
});
