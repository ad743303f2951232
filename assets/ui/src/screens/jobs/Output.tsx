/** Text that a job has sent, under a label. */
import { Code, Text } from "@mantine/core";

export function Output({ label, text }: { label: string; text: string | undefined }) {
  if (!text) return null;
  return (
    <div>
      <Text size="sm">{label}</Text>
      <Code block mah={240} style={{ whiteSpace: "pre-wrap" }} tabIndex={0} role="region" aria-label={label}>
        {text}
      </Code>
    </div>
  );
}
