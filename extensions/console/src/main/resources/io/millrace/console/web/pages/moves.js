/** @import { Page, Resource, View } from "../lib/view.js" */
/** @import { Column } from "../ui/table.js" */

import { get, send } from "../lib/api.js";
import { bytes, sentence } from "../lib/format.js";
import { path } from "../lib/urls.js";
import { confirmAction } from "../ui/dialog.js";
import { changeButton, empty, heading, measured } from "../ui/parts.js";
import { listCard } from "../ui/table.js";
import { html } from "../vendor/lit-html.js";
import { nodesCard } from "./nodes.js";

/** @type {Page} */
export function movesPage(view) {
  /** @type {Resource<Paged<Api["Move"]>>} */
  const moves = view.poll((signal) => get("/moves", signal, view.query));
  /** @type {Resource<Api["Cluster"]>} */
  const cluster = view.poll((signal) => get("/cluster", signal));
  /** @type {Column<Api["Move"]>[]} */
  const columns = [
    [
      "Partition",
      (move) =>
        html`<a class="name" href=${path`#/topics/${move.topic}/partitions`}>${move.topic}-${move.partition}</a>`,
    ],
    ["From node", (move) => move.removing.join(", ") || "–", "optional"],
    ["To node", (move) => move.adding.join(", ") || "–", "optional"],
    ["Progress", progress],
    ["Reason", (move) => sentence(move.reason), "muted optional"],
    ["Actions", (move) => changeButton("Cancel move", () => cancel(view, move), "small danger"), "controls"],
  ];
  const none = empty(
    "moves",
    "No partitions are moving",
    "Drain a node below, or move a partition on the Partitions tab of its topic. To balance all nodes:",
    "millrace reassign apply",
  );
  return () => [
    heading("Moves", { about: "Partitions that are being copied to other nodes." }),
    listCard(view, moves, columns, none),
    cluster.data && !cluster.error ? nodesCard(view, cluster.data) : null,
  ];
}

/** @param {Api["Move"]} move */
function progress({ bytesCopied, bytesToCopy, waitsFor }) {
  return html`<progress value=${bytesCopied ?? 0} max=${bytesToCopy ?? Number.MAX_VALUE} aria-label="Copied"></progress>
    <small>${measured(bytesCopied, bytes)} of ${measured(bytesToCopy, bytes)}${waitsFor.length > 0 ? `, waiting for ${waitsFor.join(", ")}` : ""}</small>`;
}

/**
 * @param {View} view
 * @param {Api["Move"]} move
 */
function cancel(view, { topic, partition }) {
  confirmAction(view, {
    title: `Cancel the move of ${topic}-${partition}?`,
    effect:
      "The partition keeps its original replicas. If the cluster began the move by itself, as in a drain, it may begin it again.",
    action: "Stop the move",
    run: () => send("DELETE", path`/moves/${topic}/${partition}`),
    done: `Cancelled the move of ${topic}-${partition}.`,
  });
}
