/** What people want to be notified of first: a template of the usual rules each. */
import type { RuleTemplate } from "../../api/types";

interface Ready {
  /** Id of the template. */
  template: string;
  /** A scrape job that is watched by rules of its own. */
  except?: string;
  /** The service that gives what it needs, where nothing does yet. */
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

export const readyOf = (wish: Preset): Ready => wishes[wish];

export function templateOf(wish: Preset, templates: readonly RuleTemplate[]): RuleTemplate | undefined {
  return templates.find(({ id }) => id === wishes[wish].template);
}
