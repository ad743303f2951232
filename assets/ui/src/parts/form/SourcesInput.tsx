/** The input of an import: pasted text or files. */
import { Button, FileButton, Group, Text, Textarea } from "@mantine/core";
import { IconUpload } from "@tabler/icons-react";
import { fileSource, type Source, textOf, textSource } from "../../api/import";

export interface Sources {
  text: string;
  /** Used instead of the text for several files or a binary one. */
  files: Source[];
}

export const noSources: Sources = { text: "", files: [] };

export const isEmpty = ({ text, files }: Sources) => files.length === 0 && text.trim() === "";

export const listOfSources = ({ text, files }: Sources) =>
  files.length > 0 ? files : [textSource("", text)];

interface SourcesInputProps {
  label: string;
  description?: string;
  placeholder?: string;
  /** The label of the file button. */
  choose: string;
  /** Accepted file extensions and types. */
  accept?: string;
  rows: [least: number, most: number];
  value: Sources;
  change: (value: Sources) => void;
}

export function SourcesInput({ choose, accept, rows, value, change, ...words }: SourcesInputProps) {
  const take = async (chosen: File[]) => {
    const files = await Promise.all(chosen.map(fileSource));
    const only = files.length === 1 && files[0] ? textOf(files[0]) : undefined;
    change(only === undefined ? { text: "", files } : { text: only, files: [] });
  };
  return (
    <div>
      <Group justify="flex-end" mb={4}>
        {value.files.length > 0 ? (
          <Text size="sm" c="dimmed">
            {value.files.map((file) => file.name).join(", ")}
          </Text>
        ) : null}
        <FileButton multiple accept={accept} onChange={(chosen) => void take(chosen)}>
          {(props) => (
            <Button
              {...props}
              size="compact-sm"
              variant="default"
              leftSection={<IconUpload size={14} aria-hidden />}
            >
              {choose}
            </Button>
          )}
        </FileButton>
      </Group>
      <Textarea
        {...words}
        autosize
        minRows={rows[0]}
        maxRows={rows[1]}
        spellCheck={false}
        data-autofocus
        styles={{ input: { fontFamily: "var(--mantine-font-family-monospace)", fontSize: 13 } }}
        value={value.text}
        onChange={(event) => change({ text: event.currentTarget.value, files: [] })}
      />
    </div>
  );
}
