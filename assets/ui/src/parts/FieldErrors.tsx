/** The errors of a declaration, each with its path. */
import { List } from "@mantine/core";
import type { FieldError } from "../api/types";
import { Coded } from "./Coded";

export function FieldErrors({ errors }: { errors: readonly FieldError[] }) {
  return (
    <List size="sm">
      {errors.map((each) => (
        <List.Item key={`${each.path} ${each.message}`}>
          <code>{each.path}</code> <Coded said={each} />
        </List.Item>
      ))}
    </List>
  );
}
