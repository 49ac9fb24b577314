import { ActionDialog, ActionNotice } from "./actions/dialog.tsx";
import { caller } from "./data/access.ts";
import { announcement } from "./data/activity.ts";
import { refusal } from "./data/connection.ts";
import { connection } from "./data/request.ts";
import { isLoaded, leaderId } from "./data/swarm.ts";
import { NodePage } from "./pages/node.tsx";
import { isNodesTab, NodesPage } from "./pages/nodes.tsx";
import { RisksPage } from "./pages/risks.tsx";
import { ServicePage } from "./pages/service.tsx";
import { ServicesPage } from "./pages/services.tsx";
import { StackPage } from "./pages/stack.tsx";
import { StacksPage } from "./pages/stacks.tsx";
import { TaskPage } from "./pages/task.tsx";
import { TasksPage } from "./pages/tasks.tsx";
import { ErrorText, NotFound, PageHead } from "./parts/basics.tsx";
import { Header } from "./parts/header.tsx";
import { route } from "./router.ts";

export function App() {
  if (connection.value === "refused") return <NeedsLink />;
  // Without a manager, the page cannot know whether its user was removed.
  if (connection.value === "lost" && caller.value !== undefined) {
    return (
      <main>
        <Warning />
      </main>
    );
  }
  return (
    <>
      <Header />
      <main>
        <Warning />
        {isLoaded.value && <Page />}
      </main>
      <ActionDialog />
      <ActionNotice />
      <div class="for-readers" role="status">
        {announcement}
      </div>
    </>
  );
}

function Page() {
  const [page = "stacks", id, tab = ""] = route.value;
  switch (page) {
    case "stacks":
      return id === undefined ? <StacksPage /> : <StackPage key={id} id={id} tab={tab} />;
    case "services":
      return id === undefined ? <ServicesPage /> : <ServicePage key={id} id={id} tab={tab} />;
    case "nodes":
      return id === undefined || isNodesTab(id) ? (
        <NodesPage tab={id ?? ""} />
      ) : (
        <NodePage key={id} id={id} />
      );
    case "tasks":
      return id === undefined ? <TasksPage /> : <TaskPage key={id} id={id} tab={tab} />;
    case "risks":
      return <RisksPage />;
    default:
      return <NotFound kind="page" />;
  }
}

function Warning() {
  if (refusal.value !== "") return <ErrorText error={refusal.value} />;
  if (connection.value === "lost") {
    return (
      <p class="notice bad" role="alert">
        No manager answers, so this page is {caller.value ? "empty" : "outdated"}. It keeps trying.
        If a manager runs, <code>swarm-node dashboard</code> there prints a new link.
      </p>
    );
  }
  if (!isLoaded.value || leaderId.value !== "") return null;
  return (
    <p class="notice warn" role="alert">
      This manager knows no leader. Tasks continue, but changes must wait, and this page may be
      outdated.
    </p>
  );
}

function NeedsLink() {
  return (
    <main class="needs-link">
      <img src="icon.svg" alt="" width="56" height="56" />
      <PageHead title="This page needs its link" />
      <p>
        The token is missing or outdated. On a manager, or with your context, this command prints a
        new link:
      </p>
      <pre>swarm-node dashboard</pre>
    </main>
  );
}
