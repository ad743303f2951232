/** Sign-in page or the portal; a screen on a wall needs neither. */
import { CatchBoundary, RouterProvider } from "@tanstack/react-router";
import { lazy, Suspense } from "react";
import { boot } from "./boot";
import { texts } from "./i18n";
import { Restart } from "./Restart";
import { router } from "./router";
import { ScreenError } from "./ScreenError";
import { useSession } from "./session";

const SignIn = lazy(
  async () => (await Promise.all([import("../screens/signin/SignIn"), texts("signin")]))[0],
);
const SignInAgain = lazy(
  async () => (await Promise.all([import("../screens/signin/SignInAgain"), texts("signin")]))[0],
);
const Wall = lazy(async () => {
  const words = texts("wall", "projects", "dashboards", "graphs");
  const [module] = await Promise.all([import("../screens/wall/Wall"), words]);
  return module;
});

export function App() {
  const { session, expired } = useSession();
  if (boot.isWall) {
    return (
      <CatchBoundary getResetKey={() => "wall"} errorComponent={Restart}>
        <Suspense>
          <Wall />
        </Suspense>
      </CatchBoundary>
    );
  }
  if (session === null) {
    return (
      <Suspense>
        <SignIn />
      </Suspense>
    );
  }
  return (
    <>
      {/* Each screen has its own; this one is for what is around them. */}
      <CatchBoundary getResetKey={() => session.user} errorComponent={ScreenError}>
        <RouterProvider router={router} />
      </CatchBoundary>
      {expired ? (
        <Suspense>
          <SignInAgain user={session.user} />
        </Suspense>
      ) : null}
    </>
  );
}
