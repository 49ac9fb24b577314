import { effect, signal } from "@preact/signals";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { caller } from "../data/access.ts";
import { applications } from "../data/health.ts";
import { connection } from "../data/request.ts";
import { nodeName, server, sortedNodes, sortedServices } from "../data/swarm.ts";
import { LEGEND_SERVICES_MAX } from "../limits.ts";
import { pageOfStack, route } from "../router.ts";

const PAGES = {
  stacks: "Stacks",
  services: "Services",
  tasks: "Tasks",
  nodes: "Nodes",
  risks: "Risks",
};

/** `light` or `dark`. Empty: that of the system. */
const theme = signal(localStorage.getItem("theme") ?? "");
effect(() => {
  document.documentElement.style.colorScheme = theme.value;
});

function switchTheme(): void {
  const isSystemDark = matchMedia("(prefers-color-scheme: dark)").matches;
  const other = isSystemDark ? "light" : "dark";
  theme.value = theme.value === other ? "" : other;
  localStorage.setItem("theme", theme.value);
}

export function Header() {
  const [page = "stacks"] = route.value;
  const state = connection.value;
  return (
    <header>
      <button class="skip" onClick={() => document.querySelector("h1")?.focus()}>
        Skip to the content
      </button>
      <a class="brand" href="#/">
        <img src="icon.svg" alt="" width="26" height="26" /> Waggle
      </a>
      <nav aria-label="Pages">
        {Object.entries(PAGES).map(([path, label]) => (
          <a key={path} href={`#/${path}`} aria-current={path === page && "page"}>
            {label}
          </a>
        ))}
      </nav>
      <QuickSearch />
      <span class={`connection ${state}`} role="status">
        {state === "live" ? `live from ${nodeName(server.value?.nodeId ?? "")}` : "not connected"}
      </span>
      {caller.value !== undefined && (
        <span class="badge" title="Your user and role">
          {caller.value.name} · {caller.value.role}
        </span>
      )}
      <button class="theme" onClick={switchTheme} aria-label="Switch between dark and light" />
    </header>
  );
}

/** Opens a stack, service or node by its name. The key `/` moves the focus here. */
function QuickSearch() {
  const input = useRef<HTMLInputElement>(null);
  const [text, setText] = useState("");
  useLayoutEffect(() => {
    addEventListener("keydown", (event) => {
      if (event.key !== "/" || document.activeElement?.matches("input, textarea") === true) return;
      event.preventDefault();
      input.current?.focus();
    });
  }, []);
  const found = text === "" ? [] : search(text.toLowerCase());
  const jump = (event: Event): void => {
    event.preventDefault();
    const target = found.find(({ name }) => name === text) ?? found[0];
    if (target === undefined) return;
    location.hash = target.href;
    setText("");
  };
  return (
    <form role="search" onSubmit={jump}>
      <input
        ref={input}
        list="names"
        value={text}
        onInput={({ currentTarget }) => setText(currentTarget.value)}
        placeholder="Go to…  ( / )"
        aria-label="Go to a stack, service or node"
      />
      <datalist id="names">
        {found.slice(0, LEGEND_SERVICES_MAX).map(({ name, href }) => (
          <option key={href} value={name} />
        ))}
      </datalist>
    </form>
  );
}

function search(text: string): { readonly name: string; readonly href: string }[] {
  return [
    ...applications.value.map(({ name }) => ({ name, href: pageOfStack(name) })),
    ...sortedServices.value.map(({ id, name }) => ({ name, href: `#/services/${id}` })),
    ...sortedNodes.value.map(({ id, name }) => ({ name, href: `#/nodes/${id}` })),
  ].filter(({ name }) => name.toLowerCase().includes(text));
}
