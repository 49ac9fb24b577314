/**
 * The table of Waggle's own HTTP endpoints, for other Waggle packages only. Any release may change
 * these exports. They load no Node.js modules, so the dashboard can use them in a browser.
 * @packageDocumentation
 */
export {
  callEndpoint,
  type Endpoint,
  type EndpointOptions,
  formatPath,
  type Json,
  type PathValues,
  type QueryParameter,
  type QueryValues,
  requestTo,
  type ResponseBody,
} from "./endpoints/endpoint.ts";
export { type Endpoints, endpoints } from "./endpoints/table.ts";
