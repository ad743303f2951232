/** Views of the screen besides the tree. */
export const routesTabs = ["policies", "routes", "receivers", "intervals", "inhibitions"] as const;
export type RoutesTab = (typeof routesTabs)[number];
