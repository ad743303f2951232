/** A webhook: any address that takes JSON, or the body that a template makes. */
import { IconWebhook } from "@tabler/icons-react";
import { first } from "../../parts/form/rules";
import { type Draft, textOf } from "./draft";
import { expectedResponseOf } from "./expectedResponse";
import { isAddress, language, type Service, signature, zone } from "./fields";

/** A common in-house API: it takes a title and a text and answers with a code. */
const push = {
  template: `{
  "title": "{{ title }}",
  "content": "{{ text }}",
  "urgent": {{ severity == "critical" }}
}
`,
  success: "errcode=0",
};

const hasTemplate = (draft: Draft) => textOf(draft, "template").trim() !== "";

export const webhook: Service = {
  icon: IconWebhook,
  fields: [
    {
      name: "url",
      as: "text",
      label: "url",
      help: "url",
      required: true,
      fault: isAddress("url"),
    },
    {
      name: "format",
      isRare: true,
      as: "choice",
      label: "format",
      help: "format",
      choices: ["watchkeep", "alertmanager"],
      start: "watchkeep",
    },
    { name: "headers", isRare: true, as: "pairs", label: "headers", help: "headers", example: "headers" },
    {
      name: "secret_headers",
      isRare: true,
      as: "pairs",
      label: "secret_headers",
      help: "secret_headers",
      example: "secret_headers",
    },
    { ...signature("sign_webhook"), isRare: true },
    { name: "template", as: "long", label: "body", help: "body", fold: "body", example: push },
    {
      name: "success",
      // The example for a body sets it, which must not go unseen.
      isRare: (draft) => !hasTemplate(draft),
      as: "answer",
      label: "success",
      help: "success",
      fault: (draft) => {
        const text = textOf(draft, "success");
        return first([text.trim() === "" || expectedResponseOf(text) !== undefined, "pairs"]);
      },
    },
    { name: "content_type", as: "text", label: "content_type", help: "content_type", when: hasTemplate },
    { ...language, when: hasTemplate },
    { ...zone, when: hasTemplate },
  ],
};
