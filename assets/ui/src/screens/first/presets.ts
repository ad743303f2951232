/** The most common alerts, each based on a rule template. */
import type { RuleTemplate } from "../../api/types";

interface Ready {
  /** Id of the template. */
  template: string;
  /** A scrape job that is watched by rules of its own. */
  except?: string;
  /** The pack that provides its metrics if nothing does yet. */
  pack?: string;
}

export const wishes = {
  disk: { template: "disk-space" },
  gone: { template: "target-down", except: "watchkeep" },
  memory: { template: "host-memory" },
  cpu: { template: "host-cpu" },
  website: { template: "probe-failed", pack: "http" },
  certificate: { template: "certificate-expiry", pack: "certificate" },
} as const satisfies Record<string, Ready>;

export type Preset = keyof typeof wishes;
export const all = Object.keys(wishes) as Preset[];

export const readyOf = (preset: Preset): Ready => wishes[preset];

export function templateOf(preset: Preset, templates: readonly RuleTemplate[]): RuleTemplate | undefined {
  return templates.find(({ id }) => id === wishes[preset].template);
}
