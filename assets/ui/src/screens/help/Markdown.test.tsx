import { MantineProvider } from "@mantine/core";
import { render, screen } from "@testing-library/react";
import { lexer } from "marked";
import { expect, it } from "vitest";
import { Markdown } from "./Markdown";

function shown(text: string) {
  return render(
    <MantineProvider>
      <Markdown tokens={lexer(text)} />
    </MantineProvider>,
  ).container;
}

it("draws headings that links find, code and tables", () => {
  const page = shown(
    "## Add a machine\n\nRun `watchkeep up`:\n\n```\nwatchkeep up\n```\n\n| a | b |\n| - | - |\n| 1 | 2 |\n",
  );
  expect(screen.getByRole("heading", { name: "Add a machine" })).toHaveAttribute("id", "add-a-machine");
  expect(page.querySelector("pre")).toHaveTextContent("watchkeep up");
  expect(screen.getAllByRole("cell").map((cell) => cell.textContent)).toEqual(["1", "2"]);
});

it("leaves HTML as text", () => {
  const page = shown("a <img src=x onerror=alert(1)> b\n\n<script>alert(1)</script>\n");
  expect(page.querySelector("img, script")).toBeNull();
  expect(page).toHaveTextContent("<script>alert(1)</script>");
});

it("shows the manual's screenshots, and no other image", () => {
  const page = shown("![The list](../screenshots/monitors.webp) ![Other](https://x.example/a.webp)");
  expect(page.querySelectorAll("img")).toHaveLength(1);
  expect(screen.getByRole("img", { name: "The list" }).getAttribute("src")).toContain("monitors.webp");
});

it("opens links to other sites apart from the portal", () => {
  shown("[there](https://x.example/) and [nowhere](../../conf/watchkeep.toml)");
  expect(screen.getByRole("link", { name: "there" })).toHaveAttribute("target", "_blank");
  expect(screen.queryByRole("link", { name: "nowhere" })).toBeNull();
});
