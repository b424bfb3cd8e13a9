/** @import { Page, Resource, View } from "../lib/view.js" */
/** @import { Column } from "../ui/table.js" */

import { get, send } from "../lib/api.js";
import { duration, words } from "../lib/format.js";
import { path } from "../lib/urls.js";
import { confirmAction } from "../ui/dialog.js";
import { badge, changeButton, empty, heading, partitionList } from "../ui/parts.js";
import { filterBox, listCard } from "../ui/table.js";
import { html } from "../vendor/lit-html.js";

/** @type {Page} */
export function transactionsPage(view) {
  /** @type {Resource<Paged<Api["Transaction"]>>} */
  const transactions = view.poll((signal) => get("/transactions", signal, view.query));
  /** @type {Column<Api["Transaction"]>[]} */
  const columns = [
    [
      "Transactional id",
      (one) => html`<span class="name">${one.id}</span><small>${one.clientId} ${one.host}</small>`,
      "wrap",
    ],
    ["State", (one) => badge(words(one.state), "info"), "optional"],
    ["Partitions", (one) => partitionList(one.partitions), "optional"],
    ["Open for", (one) => duration(one.ageMs), "number"],
    ["Timeout", (one) => duration(one.timeoutMs), "number optional"],
    [
      "Actions",
      (one) => (one.state === "ongoing" ? changeButton("Abort", () => abort(view, one.id), "small danger") : null),
      "controls",
    ],
  ];
  const none = empty(
    "transactions",
    "No open transactions",
    "A transaction appears here from its first record until it ends.",
  );
  return () => html`
    ${heading("Transactions", { about: "Consumers of committed records wait for the open transactions in their partitions." })}
    <div class="toolbar">${filterBox(view, "Filter transactions")}</div>
    ${listCard(view, transactions, columns, none)}`;
}

/**
 * @param {View} view
 * @param {string} id
 */
function abort(view, id) {
  confirmAction(view, {
    title: `Abort the transaction of ${id}?`,
    effect: "Its records are discarded. The producer is fenced, and the application must create a new one.",
    action: "Abort",
    run: () => send("DELETE", path`/transactions/${id}`),
    done: `Aborted the transaction of ${id}.`,
  });
}
