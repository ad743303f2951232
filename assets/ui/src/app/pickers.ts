/** Enter in a picker picks the option that matches the typed text, and never submits the form. */
import type { KeyboardEvent } from "react";

export const pickers = ["Select", "MultiSelect", "Autocomplete", "TagsInput"] as const;
type Picker = (typeof pickers)[number];

/** Runs before Mantine's own handler, which knows only the option that the arrow keys have highlighted. */
export function pickOnEnter(picker: Picker, event: KeyboardEvent<HTMLInputElement>) {
  // Safari ends a composition before its Enter, and marks that only by the code.
  if (event.key !== "Enter" || event.nativeEvent.isComposing || event.keyCode === 229) return;
  const input = event.currentTarget;
  const typed = input.readOnly ? "" : input.value.trim().toLowerCase();
  // Mantine adds the text as a tag, unless the default is already prevented.
  if (picker === "TagsInput" && typed !== "") return;
  event.preventDefault();
  // With Ctrl or Cmd it is a page's shortcut.
  if (typed === "" || event.ctrlKey || event.metaKey) return;
  const list = document.getElementById(input.getAttribute("aria-controls") ?? "");
  if (list === null || list.querySelector("[data-combobox-selected]")) return;
  event.stopPropagation();
  const options = [...list.querySelectorAll<HTMLElement>("[role=option]:not([aria-disabled])")];
  const match = picker === "Autocomplete" ? completion(options, typed) : bestMatch(options, typed);
  // A click on a chosen option would remove it.
  if (match?.getAttribute("aria-selected") !== "true") match?.click();
}

const labelOf = (option: HTMLElement) => option.textContent.toLowerCase();

/** A list that the server filters may still be that of an earlier text, so its first option is not enough. */
function bestMatch(options: HTMLElement[], typed: string) {
  return options.find((it) => labelOf(it) === typed) ?? options.find((it) => labelOf(it).includes(typed));
}

/** Any text is valid here, so only the start of a single option, or of a word in it, is completed: 2h is not 12h. */
function completion(options: HTMLElement[], typed: string) {
  const exact = options.find(
    (it) => labelOf(it) === typed || it.getAttribute("value")?.toLowerCase() === typed,
  );
  const begun = options.filter((it) => {
    const label = labelOf(it);
    return [label, ...label.split(/[ /]/)].some((part) => part.startsWith(typed));
  });
  return exact ?? (begun.length === 1 ? begun[0] : undefined);
}
