import { useState } from "preact/hooks";
import { healthOfService, worstFirst } from "../data/health.ts";
import { sortedServices } from "../data/swarm.ts";
import { Filter, PageHead } from "../parts/basics.tsx";
import { useRoutes } from "../parts/routes.tsx";
import { portsOf, ServiceTable } from "../parts/service-table.tsx";
import { useUsage } from "../parts/usage.tsx";

/** Services with a problem come first. */
export function ServicesPage() {
  const [search, setSearch] = useState("");
  const wanted = search.trim().toLowerCase();
  const found = sortedServices.value.filter((service) =>
    [service.name, service.stack, service.runs, portsOf(service)]
      .join(" ")
      .toLowerCase()
      .includes(wanted),
  );
  return (
    <>
      <PageHead title="Services">
        <Filter label="Filter by name, stack, image or port" text={search} onChange={setSearch} />
      </PageHead>
      <div class="panel">
        <ServiceTable
          services={worstFirst(found, healthOfService)}
          usage={useUsage({}).data}
          routes={useRoutes()}
          empty={wanted === "" ? "The swarm has no services." : "No service matches the filter."}
        />
      </div>
    </>
  );
}
