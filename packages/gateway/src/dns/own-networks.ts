export { isLoopback } from "@x/swim/address";
export { AttachedNetworks as OwnNetworks } from "@x/swim/internal";
