import { Autocomplete, MantineProvider, MultiSelect, Select, TagsInput } from "@mantine/core";
import { render, screen } from "@testing-library/react";
import userEvent from "@testing-library/user-event";
import type { FormEvent } from "react";
import { expect, it, vi } from "vitest";
import { theme } from "./theme";

const props = { name: "picked", data: ["Workshop", "Shop", "Asia/Shanghai", "12h"] };
const fields = {
  one: <Select {...props} searchable />,
  unfiltered: <Select {...props} searchable filter={({ options }) => options} />,
  several: <MultiSelect {...props} searchable defaultValue={["Workshop"]} />,
  text: <Autocomplete {...props} />,
  tags: <TagsInput {...props} />,
};

it.each([
  ["one", "shop", "Shop"],
  ["one", "hang", "Asia/Shanghai"],
  ["one", "shop{ArrowDown}", "Workshop"],
  ["one", "bank", ""],
  ["one", "", ""],
  ["unfiltered", "bank", ""],
  ["several", "shop{Enter}", "Workshop,Shop"],
  ["several", "work", "Workshop"],
  ["several", "1{ArrowDown}", "Workshop,12h"],
  ["text", "shang", "Asia/Shanghai"],
  ["text", "sh", "sh"],
  ["text", "2h", "2h"],
  ["tags", "work{Enter}", "work"],
] as const)("%s: '%s' and Enter gives '%s', and does not submit", async (field, keys, expected) => {
  const submit = vi.fn((event: FormEvent) => event.preventDefault());
  const { unmount } = render(
    <MantineProvider env="test" theme={theme}>
      <form aria-label="form" onSubmit={submit}>
        {fields[field]}
        <input type="submit" />
      </form>
    </MantineProvider>,
  );
  await userEvent.tab();
  await userEvent.keyboard(`${keys}{Enter}`);
  const picked = new FormData(screen.getByRole<HTMLFormElement>("form")).get("picked");
  unmount();
  expect(picked).toBe(expected);
  expect(submit).not.toHaveBeenCalled();
});
