/** @import { Page, Resource, View } from "../lib/view.js" */
/** @import { Column } from "../ui/table.js" */

import { get, send } from "../lib/api.js";
import { path, withQuery } from "../lib/urls.js";
import { confirmAction, openForm } from "../ui/dialog.js";
import { input } from "../ui/forms.js";
import { changeButton, empty } from "../ui/parts.js";
import { listCard } from "../ui/table.js";
import { html } from "../vendor/lit-html.js";
import { accessHeading } from "./access.js";

/** @type {Page} */
export function usersPage(view) {
  /** @type {Resource<Paged<Api["User"]>>} */
  const users = view.poll((signal) => get("/users", signal, view.query));
  /** @type {Column<Api["User"]>[]} */
  const columns = [
    [
      "User",
      ({ name }) =>
        html`<a class="name" href=${withQuery("#/access/permissions", { search: `User:${name}` })}>${name}</a>`,
    ],
    ["Mechanisms", (user) => user.mechanisms.join(", "), "muted optional"],
    [
      "Actions",
      ({ name }) => [
        changeButton("Set password", () => setPassword(view, name), "small"),
        changeButton("Remove", () => remove(view, name), "small danger"),
      ],
      "controls",
    ],
  ];
  const none = empty(
    "groups",
    "No users",
    "Users log in with a password once the cluster is secured:",
    "millrace secure --help",
  );
  return () => [accessHeading(view, "user", () => setPassword(view)), listCard(view, users, columns, none)];
}

/**
 * @param {View} view
 * @param {string} [existing]
 */
function setPassword(view, existing) {
  openForm(view, {
    title: existing ? `Set the password of ${existing}` : "Add a user",
    action: "Save",
    body: () => [
      existing ? null : input("Name", "name", { required: true }),
      input("Password", "password", { type: "password", required: true, autocomplete: "new-password" }),
    ],
    async submit({ name, password }) {
      await (existing
        ? send("PUT", path`/users/${existing}`, { password })
        : send("POST", "/users", { name, password }));
      return existing ? `Changed the password of ${existing}.` : `Added user ${name}.`;
    },
  });
}

/**
 * @param {View} view
 * @param {string} name
 */
function remove(view, name) {
  confirmAction(view, {
    title: `Remove user ${name}?`,
    effect: "The user's connections are closed, and the password stops working. Permissions and quotas stay.",
    action: "Remove",
    run: () => send("DELETE", path`/users/${name}`),
    done: `Removed user ${name}.`,
  });
}
