/** @import { Resource, View } from "../lib/view.js" */

import { send } from "../lib/api.js";
import { bytes, count, plural, words } from "../lib/format.js";
import { path } from "../lib/urls.js";
import { confirmAction } from "../ui/dialog.js";
import { badge, card, changeButton } from "../ui/parts.js";
import { table } from "../ui/table.js";
import { html } from "../vendor/lit-html.js";

const NEARLY_FULL = 0.9;

/**
 * The nodes with their traffic, their disks and their part in the quorum.
 * @param {View} view
 * @param {Api["Cluster"]} cluster
 * @param {Resource<Api["History"]>} history
 */
export function nodesCard(view, { nodes, quorum }, history) {
  const rates = history.error ? [] : (history.data?.nodes ?? []);
  const voters =
    quorum &&
    `Quorum: ${quorum.voters.filter((voter) => voter.up).length} of ${plural(quorum.voters.length, "voter")} up, term ${quorum.term}`;
  return card(
    "Nodes",
    [
      table(nodes, [
        [
          "Node",
          (node) =>
            html`<a class="name" href=${path`#/nodes/${node.id}/configs`}>Node ${node.id}</a><small class="optional">${node.address}${node.rack && ` · ${node.rack}`}</small>`,
          "nowrap",
        ],
        [
          "State",
          (node) => (quorum ? state(node) : badge(node.up ? "Running" : "No answer", node.up ? "warn" : "bad")),
        ],
        ["Quorum", (node) => (quorum ? role(node.id, quorum) : "–"), "optional"],
        ["Leaders", (node) => count(quorum && node.leaders), "number optional"],
        ["Replicas", (node) => count(node.replicas), "number optional"],
        ["Traffic", (node) => traffic(node.id, rates), "nowrap optional"],
        ["Disks", (node) => (node.disks.length > 0 ? node.disks.map(disk) : "–")],
        ["Actions", (node) => (quorum && nodes.length > 1 ? drainButton(view, node) : null), "controls"],
      ]),
      quorum && dedicatedVoters(nodes, quorum),
    ],
    voters ?? "The quorum does not answer",
  );
}

/**
 * The voters that are not brokers.
 * @param {Api["Node"][]} brokers
 * @param {Api["Quorum"]} quorum
 */
function dedicatedVoters(brokers, quorum) {
  const badges = quorum.voters
    .filter(({ id }) => !brokers.some((broker) => broker.id === id))
    .map(({ id, up }) => badge(`Node ${id}: ${role(id, quorum)}`, up ? "good" : "bad"));
  return badges.length > 0
    ? html`<footer><div class="actions muted">Only in the quorum: ${badges}</div></footer>`
    : null;
}

/** @param {Api["Node"]} node */
function state({ up, condition, replicas }) {
  const label = condition === "draining" && replicas === 0 ? "Drained" : words(condition);
  return [up ? badge("Up", "good") : badge("Down", "bad"), " ", condition === "normal" ? null : badge(label, "warn")];
}

/**
 * @param {number} id
 * @param {Api["Quorum"]} quorum
 */
function role(id, quorum) {
  const voter = quorum.voters.find((one) => one.id === id);
  if (!voter) return "Observer";
  if (id === quorum.leader) return "Controller";
  if (!voter.up) return "Voter, no answer";
  return Number(voter.lag) > 0 ? `Voter, ${count(voter.lag)} behind` : "Voter";
}

/**
 * The bar compares the node with the busiest node.
 * @param {number} id
 * @param {Api["NodeTraffic"][]} rates
 */
function traffic(id, rates) {
  const own = rates.find((one) => one.node === id);
  if (!own) return "–";
  const busiest = Math.max(1, ...rates.map((one) => one.bytesIn + one.bytesOut));
  return html`<div title="Produced and consumed in the last minute, compared with the busiest node">
    <progress value=${(own.bytesIn + own.bytesOut) / busiest} aria-label="Traffic of node ${id}"></progress>
    <small>${bytes(own.bytesIn)}/s in · ${bytes(own.bytesOut)}/s out</small>
  </div>`;
}

/** @param {Api["Disk"]} directory */
function disk(directory) {
  if (directory.failed) return html`<div title=${directory.path}>${badge("Out of service", "bad")}</div>`;
  const used = 1 - Number(directory.freeBytes) / Math.max(1, Number(directory.totalBytes));
  return html`<div title=${directory.path}>
    <progress class=${used > NEARLY_FULL ? "bad" : ""} value=${used} aria-label="Used space of ${directory.path}"></progress>
    <small>${bytes(directory.freeBytes)} free<span class="optional"> · ${bytes(directory.logBytes)} of logs</span></small>
  </div>`;
}

/**
 * @param {View} view
 * @param {Api["Node"]} node
 */
function drainButton(view, node) {
  const route = path`/nodes/${node.id}/drain`;
  const question =
    node.condition === "draining"
      ? {
          title: `Stop draining node ${node.id}?`,
          effect:
            "The node can get new replicas again. Moves that have begun continue, and replicas that have left do not return.",
          action: "Stop draining",
          run: () => send("DELETE", route),
          done: `Node ${node.id} can get replicas again.`,
        }
      : {
          title: `Drain node ${node.id}?`,
          effect: `This moves ${plural(node.replicas, "replica")} to the other nodes. Producers and consumers continue.`,
          action: "Drain",
          run: () => send("PUT", route, {}),
          done: `Draining node ${node.id}.`,
        };
  return changeButton(question.action, () => confirmAction(view, question), "small");
}
