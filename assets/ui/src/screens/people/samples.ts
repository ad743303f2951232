/** Sample alerts for previewing a template, taken from sent notifications. */
import type { Receipt, ReceiptAlert } from "../../api/types";

const MOST = 30;
/** A program's message has only these labels. */
const ofMessages = ["alertname", "severity"];

/** The receiver's own alerts come first, newest first. */
export function samplesOf(receipts: readonly Receipt[], receiver: string | undefined): ReceiptAlert[] {
  const own = receipts.filter((receipt) => receipt.receiver === receiver);
  const known = new Map<string, ReceiptAlert>();
  for (const { test, alerts } of [...own, ...receipts]) {
    for (const alert of test ? [] : alerts) {
      const isAlert = Object.keys(alert.labels).some((name) => !ofMessages.includes(name));
      if (isAlert && !known.has(alert.fingerprint)) known.set(alert.fingerprint, alert);
    }
  }
  return [...known.values()].slice(0, MOST);
}
