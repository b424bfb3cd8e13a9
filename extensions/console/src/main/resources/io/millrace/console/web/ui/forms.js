import { html, nothing } from "../vendor/lit-html.js";

/** @typedef {Record<string, string>} Values */

/**
 * @param {HTMLFormElement} form
 * @returns {Values}
 */
export function valuesOf(form) {
  return Object.fromEntries([...new FormData(form)].map(([name, value]) => [name, String(value)]));
}

/**
 * @param {string} label
 * @param {string} name
 * @param {{ value?: string | number | null, hint?: string | null, placeholder?: string, required?: boolean, type?: string,
 *   min?: number, step?: string, pattern?: string, autocomplete?: string }} options
 */
export function input(label, name, options = {}) {
  return field(
    label,
    html`<input name=${name} type=${options.type ?? "text"} value=${options.value ?? ""} ?required=${options.required}
      placeholder=${options.placeholder ?? nothing} min=${options.min ?? nothing} step=${options.step ?? nothing}
      pattern=${options.pattern ?? nothing} autocomplete=${options.autocomplete ?? "off"} spellcheck="false" />`,
    options.hint,
  );
}

/**
 * @param {string} label
 * @param {string} name
 * @param {{ value?: string, rows?: number, hint?: string, placeholder?: string }} options
 */
export function textarea(label, name, { value = "", rows = 2, hint, placeholder = "" }) {
  return field(
    label,
    html`<textarea name=${name} .defaultValue=${value} rows=${rows} placeholder=${placeholder} spellcheck="false"></textarea>`,
    hint,
  );
}

/**
 * @param {string} label
 * @param {string} name
 * @param {Record<string, string> | string[][]} choices values and their labels
 * @param {string} [selected]
 */
export function select(label, name, choices, selected) {
  const entries = Array.isArray(choices) ? choices : Object.entries(choices);
  const options = entries.map(
    ([value, text]) => html`<option value=${value} .selected=${value === (selected ?? entries[0][0])}>${text}</option>`,
  );
  return field(label, html`<select name=${name}>${options}</select>`);
}

/**
 * @param {string} label
 * @param {unknown} control
 * @param {string | null} [hint]
 */
export function field(label, control, hint) {
  return html`<label class="field"><span>${label}</span>${control}${hint && html`<small>${hint}</small>`}</label>`;
}

/** @param {unknown[]} fields */
export function row(...fields) {
  return html`<div class="fields">${fields}</div>`;
}

/** @param {string | undefined} text */
export function optionalNumber(text) {
  return text ? Number(text) : undefined;
}

/**
 * Reads lines of the form `name=value`.
 * @param {string} text
 */
export function pairs(text) {
  return text
    .split(/\r?\n/)
    .filter((line) => line.trim())
    .map((line) => {
      const at = line.indexOf("=");
      if (at < 1) throw new Error(`“${line}” must have the form name=value.`);
      return [line.slice(0, at).trim(), line.slice(at + 1)];
    });
}

/**
 * @param {string} label
 * @param {string} name
 */
export function checkbox(label, name) {
  return html`<label class="checkbox"><input type="checkbox" name=${name} />${label}</label>`;
}

/**
 * Buttons of which one is pressed.
 * @param {string} label
 * @param {Record<string, string>} choices labels by value
 * @param {string} chosen
 * @param {(value: string) => void} choose
 */
export function toggles(label, choices, chosen, choose) {
  const buttons = Object.entries(choices).map(
    ([value, text]) =>
      html`<button class="small" aria-pressed=${value === chosen} @click=${() => choose(value)}>${text}</button>`,
  );
  return html`<div class="toggles" role="group" aria-label=${label}>${buttons}</div>`;
}
