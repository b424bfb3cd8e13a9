/** @import { Page, Resource, View } from "../lib/view.js" */
/** @import { Column } from "../ui/table.js" */

import { get, send } from "../lib/api.js";
import { bytes, sentence } from "../lib/format.js";
import { confirmAction, openForm } from "../ui/dialog.js";
import { input, row, select } from "../ui/forms.js";
import { changeButton, empty } from "../ui/parts.js";
import { listCard } from "../ui/table.js";
import { html } from "../vendor/lit-html.js";
import { accessHeading } from "./access.js";

const MIB = 1 << 20;

/** @type {Record<string, { label: string, unit: string, scale?: number }>} */
const TYPES = {
  producer_byte_rate: { label: "Produce", unit: "MiB/s", scale: MIB },
  consumer_byte_rate: { label: "Consume", unit: "MiB/s", scale: MIB },
  request_percentage: { label: "Request time", unit: "% of a thread" },
  controller_mutation_rate: { label: "Topic changes", unit: "partitions/s" },
  connection_creation_rate: { label: "New connections", unit: "connections/s" },
};

/** @type {Page} */
export function quotasPage(view) {
  /** @type {Resource<Paged<Api["Quota"]>>} */
  const quotas = view.poll((signal) => get("/quotas", signal, view.query));
  /** @type {Column<Api["Quota"]>[]} */
  const columns = [
    ["Applies to", (quota) => html`<span class="name">${sentence(subject(quota))}</span>`],
    [
      "Limit per node",
      ({ type, limit }) =>
        `${TYPES[type].label}: ${TYPES[type].scale ? `${bytes(limit)}/s` : `${limit} ${TYPES[type].unit}`}`,
    ],
    [
      "Actions",
      (quota) => [
        changeButton("Edit", () => edit(view, quota), "small"),
        changeButton("Remove", () => remove(view, quota), "small danger"),
      ],
      "controls",
    ],
  ];
  const none = empty("overview", "No quotas", "A quota slows down a client that would otherwise crowd out the others.");
  return () => [accessHeading(view, "quota", () => add(view)), listCard(view, quotas, columns, none)];
}

/** @param {Api["Quota"]} quota */
function subject({ user, clientId, ip }) {
  return Object.entries({ user, client: clientId, address: ip })
    .filter(([, name]) => name != null)
    .map(([kind, name]) => (name ? `${kind} ${name}` : `each ${kind}`))
    .join(", ");
}

/** @param {View} view */
function add(view) {
  const types = Object.entries(TYPES).map(([type, { label }]) => [type, label]);
  const hint = "* sets the default for each.";
  const entity = (/** @type {string | undefined} */ name) => (name === "*" ? "" : name || null);
  openForm(view, {
    title: "Add a quota",
    action: "Save",
    body: ({ type = "producer_byte_rate" }) => [
      row(select("What to limit", "type", types), limitInput(type)),
      type === "connection_creation_rate"
        ? input("IP address", "ip", { hint })
        : row(input("User", "user", { hint }), input("Client id", "clientId", { hint })),
    ],
    submit: ({ type, user, clientId, ip, limit }) =>
      save({ user: entity(user), clientId: entity(clientId), ip: entity(ip) }, type, limit),
  });
}

/**
 * @param {View} view
 * @param {Api["Quota"]} quota
 */
function edit(view, quota) {
  openForm(view, {
    title: `Change the quota of ${subject(quota)}`,
    action: "Save",
    body: () => limitInput(quota.type, quota.limit),
    submit: ({ limit }) => save(quota, quota.type, limit),
  });
}

/**
 * @param {string} type
 * @param {number | null} [limit]
 */
function limitInput(type, limit) {
  const { unit, scale = 1 } = TYPES[type];
  return input(`Limit in ${unit}`, "limit", {
    type: "number",
    min: 0,
    step: "any",
    required: true,
    value: limit && limit / scale,
  });
}

/**
 * @param {Partial<Api["Quota"]>} entity
 * @param {string} type
 * @param {string} limit as typed
 */
async function save(entity, type, limit) {
  const { scale } = TYPES[type];
  await send("PATCH", "/quotas", { ...entity, type, limit: scale ? Math.round(Number(limit) * scale) : Number(limit) });
  return "Saved the quota.";
}

/**
 * @param {View} view
 * @param {Api["Quota"]} quota
 */
function remove(view, quota) {
  confirmAction(view, {
    title: `Remove this quota of ${subject(quota)}?`,
    effect: "A default quota applies instead, if there is one.",
    action: "Remove",
    run: () => send("PATCH", "/quotas", { ...quota, limit: null }),
    done: "Removed the quota.",
  });
}
