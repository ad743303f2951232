/** Makes fields read-only, so that a user who may not save cannot type changes that would be lost. */
import { MantineThemeProvider } from "@mantine/core";
import { createContext, type ReactNode, useContext } from "react";

const Context = createContext(false);

/** For buttons that change a draft: they are hidden in a read-only form. */
export const useReadOnly = () => useContext(Context);

const inputs = [
  "Autocomplete",
  "Checkbox",
  "MultiSelect",
  "PasswordInput",
  "SegmentedControl",
  "Select",
  "TagsInput",
  "Textarea",
  "TextInput",
];
const readOnly = {
  components: Object.fromEntries(inputs.map((name) => [name, { defaultProps: { readOnly: true } }])),
};
const free = {};

interface FixedProps {
  fixed: boolean;
  children: ReactNode;
}

export const ReadOnly = ({ fixed, children }: FixedProps) => (
  <Context value={fixed}>
    <MantineThemeProvider theme={fixed ? readOnly : free}>{children}</MantineThemeProvider>
  </Context>
);
