/** What a result over regions lacks, and what would give the rest. */
import { Alert } from "@mantine/core";
import type { TFunction } from "i18next";
import { useTranslation } from "react-i18next";
import type { RegionGaps } from "../../api/prometheus";
import type { Schemas } from "../../api/types";

export function missingRegionText(t: TFunction, { name, obstacle }: Schemas["MissingRegion"]): string {
  return t("graphs.region.missing", { name, reason: t(`graphs.region.obstacle.${obstacle}`) });
}

export function regionWarnings(t: TFunction, region: string | undefined, gaps: RegionGaps = {}): string[] {
  const { missing = [], missing_regions = [], warnings = [] } = gaps;
  // The page words missing nodes and regions itself.
  const isRepeated = (text: string) =>
    missing.some((node) => text.startsWith(`Prometheus on ${node} `)) ||
    (missing_regions.length > 0 && text.endsWith("(WK-3090)"));
  const others = region ? warnings.filter((text) => !isRepeated(text)) : [];
  return [...missing_regions.map((it) => missingRegionText(t, it)), ...new Set(others)];
}

export function RegionWarnings({
  region,
  gaps,
}: {
  region: string | undefined;
  gaps: RegionGaps | undefined;
}) {
  const { t } = useTranslation();
  return <WarningLines lines={regionWarnings(t, region, gaps)} />;
}

export function WarningLines({ lines }: { lines: readonly string[] }) {
  if (lines.length === 0) return null;
  return (
    <Alert color="yellow" variant="outline" role="status" py="xs" my={4}>
      {lines.map((line) => (
        <div key={line}>{line}</div>
      ))}
    </Alert>
  );
}
