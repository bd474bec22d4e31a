export { endpointText } from "@x/swim/address";
