/** Fields that are there to be read: whoever may not save types nothing that would be lost. */
import { MantineThemeProvider } from "@mantine/core";
import { createContext, type ReactNode, useContext } from "react";

const Context = createContext(false);

/** For buttons that change a draft: they are left out where the fields around them are fixed. */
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
