import { applyChange, Catalogue, emptyMember, instanceAddress } from "@x/services";
import { documentHash } from "@x/services/node";

// Provider: applying a change returns the next state, or validation errors.
const now = { monotonicMs: 0, unixMs: Date.now() };
const services = [
  { name: "web", id: "blue", port: 8080 },
  { name: "web", id: "green", port: 8081, check: { ttl: "30s" } },
];
const { state, faults } = applyChange(
  emptyMember({ hash: documentHash }),
  { kind: "start", services },
  now,
);
if (faults) throw new Error(faults[0]?.message);

// Consumer: in a real cluster, tags arrive by gossip and the document is fetched with a query.
const catalogue = new Catalogue({ fetchesDocuments: true });
const member = { name: "web-1", status: "alive", address: "10.0.0.11", tags: state.tags };
catalogue.update({ members: [member] }, 0);
catalogue.addDocument(state.document.hash, state.document.bytes, 0);

// Green has not sent a heartbeat yet, so only blue receives traffic.
console.log(catalogue.service("web")?.serving.map(instanceAddress));
