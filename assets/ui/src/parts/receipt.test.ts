import i18next from "i18next";
import { expect, test } from "vitest";
import { sampleReceipt } from "../testing/samples";
import { answerOf, answerWords, receiverWords } from "./receipt";

const attempt = {
  n: 1,
  at: "2026-11-22T12:00:00Z",
  took_ms: 5,
  outcome: "rejected" as const,
  answer: "the robot wants a keyword (DingTalk 310000: keywords not in content)",
  cause: "keyword",
  said: "DingTalk 310000: keywords not in content",
  node: "1",
};

test("a refusal is told in plain words, with the service's own behind them", () => {
  const failed = sampleReceipt({ state: "failed", reason: attempt.answer, attempts: [attempt] });
  expect(answerWords(i18next.t, answerOf(failed))).toBe(
    "The robot requires a keyword. Enter the same one in the channel. (DingTalk 310000: keywords not in content)",
  );
  const alone = { ...attempt, said: "" };
  expect(answerWords(i18next.t, alone)).toMatch(/^The robot requires a keyword\. [^(]*$/);
});

test("what has no such words is told as the server has it", () => {
  const gone = sampleReceipt({ state: "failed", reason: "there is no channel `x`", attempts: [attempt] });
  expect(answerWords(i18next.t, answerOf(gone))).toBe("there is no channel `x`");
  expect(answerWords(i18next.t, { answer: "odd", cause: "struck_by_lightning", said: "x" })).toBe("odd");
  expect(answerWords(i18next.t, { answer: "250 ok" })).toBe("250 ok");
  expect(answerWords(i18next.t, answerOf(sampleReceipt({ reason: "", attempts: [] })))).toBe("");
});

test("whoever was told has no prefix of the API", () => {
  const receivers = ["ops", "rotation/night", "contact/li", "role/admin", ""];
  const words = receivers.map((name) => receiverWords(i18next.t, name));
  expect(words).toEqual(["ops", "On call · night", "li", "The admins", ""]);
});

test("a generated name is not shown", () => {
  expect(receiverWords(i18next.t, "then.project.shop")).toBe("Chosen recipients");
});
