/** @import { View } from "../lib/view.js" */
/** @import { Values } from "./forms.js" */
import { asError } from "../lib/api.js";
import { html, render } from "../vendor/lit-html.js";
import { input, valuesOf } from "./forms.js";
import { button, notice, toast } from "./parts.js";

/**
 * Opens a modal dialog, which closes with Escape or when the user leaves the page.
 * @param {View} view
 * @param {string} title
 * @param {(dialog: { redraw: () => void, close: () => void }) => unknown} draw
 */
export function openDialog(view, title, draw, classes = "") {
  const element = document.createElement("dialog");
  element.className = classes;
  element.ariaLabel = title;
  const dialog = {
    redraw: () => void render(html`<h2>${title}</h2>${draw(dialog)}`, element),
    close: () => element.close(),
  };
  view.signal.addEventListener("abort", dialog.close);
  element.addEventListener("close", () => {
    view.signal.removeEventListener("abort", dialog.close);
    element.remove();
  });
  dialog.redraw();
  document.body.append(element);
  if (!view.signal.aborted) element.showModal();
  return dialog;
}

/**
 * @typedef {object} Form
 * @property {string} title
 * @property {(values: Values) => unknown} body is drawn again after each change
 * @property {string} action the label of the button
 * @property {(values: Values) => Promise<string | undefined>} submit returns what to tell the user
 * @property {boolean} [danger]
 * @property {string} [typeToConfirm] a name that the user must type first
 */

/**
 * Asks for values or for a confirmation. After a failure, the form stays open and shows it.
 * @param {View} view
 * @param {Form} form
 */
export function openForm(view, { title, body, action, submit, danger, typeToConfirm }) {
  /** @type {Values} */
  let values = {};
  let failure = "";
  let busy = false;

  /** @param {FormEvent} event */
  function onChange(event) {
    values = valuesOf(event.currentTarget);
    dialog.redraw();
  }

  /** @param {FormEvent} event */
  async function onSubmit(event) {
    event.preventDefault();
    busy = true;
    failure = "";
    onChange(event);
    try {
      const message = await submit(values);
      dialog.close();
      if (message) toast(message);
      view.refresh();
    } catch (error) {
      failure = asError(error).message;
      busy = false;
      dialog.redraw();
    }
  }

  const dialog = openDialog(
    view,
    title,
    ({ close }) => html`<form @submit=${onSubmit} @input=${onChange} @change=${onChange} aria-busy=${busy}>
      ${body(values)}
      ${typeToConfirm && input(`Type ${typeToConfirm} to confirm`, "confirmation")}
      ${failure && notice("bad", failure)}
      <footer class="actions">
        ${button("Cancel", close)}
        <button class="primary ${danger ? "danger" : ""}" ?disabled=${busy || values.confirmation !== typeToConfirm}>${action}</button>
      </footer>
    </form>`,
  );
}

/**
 * Asks before something that cannot be undone.
 * @param {View} view
 * @param {{ title: string, effect: string, action: string, run: () => Promise<unknown>, done: string, typeToConfirm?: string,
 *   leaveTo?: string }} question `leaveTo` is the page to show afterwards
 */
export function confirmAction(view, { effect, run, done, leaveTo, ...form }) {
  openForm(view, {
    ...form,
    danger: true,
    body: () => html`<p>${effect}</p>`,
    async submit() {
      await run();
      if (leaveTo && !view.signal.aborted) {
        view.close();
        location.hash = leaveTo;
      }
      return done;
    },
  });
}
