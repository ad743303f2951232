/** The icon of each type of monitor. */
import {
  IconAppWindow,
  IconClockCheck,
  IconDatabase,
  IconPlug,
  IconRouter,
  IconServer,
  IconSettingsAutomation,
  IconWorld,
  type TablerIcon,
} from "@tabler/icons-react";
import type { MonitorType } from "../../api/monitors";

export const typeIcons: Record<MonitorType, TablerIcon> = {
  machine: IconServer,
  website: IconWorld,
  port: IconPlug,
  database: IconDatabase,
  service: IconSettingsAutomation,
  device: IconRouter,
  job: IconClockCheck,
  application: IconAppWindow,
};
