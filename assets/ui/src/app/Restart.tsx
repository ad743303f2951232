/**
 * Replaces a wall screen that failed to render. Nobody is there to press a button, so the page reloads once the portal
 * responds.
 */
import { useEffect } from "react";
import { useTranslation } from "react-i18next";
import { text } from "../api/http";

const AGAIN_MS = 30_000;

export function Restart() {
  const { t } = useTranslation();
  useEffect(() => {
    // Reloading while the server is down would leave the browser's error page up for good.
    const begin = () =>
      text("/-/ready").then(
        () => window.location.reload(),
        () => undefined,
      );
    const timer = setInterval(() => void begin(), AGAIN_MS);
    return () => clearInterval(timer);
  }, []);
  return <h1 role="alert">{t("broken.title")}</h1>;
}
