import { html } from "../vendor/lit-html.js";

const TOKEN = /"(?:[^"\\]|\\.)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s"{}[\],:]+/gs;
const MAX_COLORED_TOKENS = 5000;
const MAX_INDENT = 20;

/** @param {string} text */
export function isJson(text) {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/**
 * Decodes the escapes of visible non-ASCII characters in JSON, which may be cut off. The result means the same.
 * @param {string} text
 */
export function readable(text) {
  if (!/^\s*[{["]/.test(text)) return text;
  return text.replace(/\\ud[89ab][\da-f]{2}\\u[\da-f]{4}|\\u[\da-f]{4}|\\./gi, (escaped) => {
    const character = isJson(`"${escaped}"`) ? JSON.parse(`"${escaped}"`) : "";
    return /^[^\p{ASCII}\p{C}\p{Z}]$/u.test(character) ? character : escaped;
  });
}

/**
 * Indents and colors JSON. It works on the text, because parsing would round numbers above 2^53 and drop repeated keys.
 * @param {string} text
 */
export function prettyJson(text, withColors = true) {
  const tokens = text.match(TOKEN) ?? [];
  const colored = withColors && tokens.length <= MAX_COLORED_TOKENS;
  let depth = 0;
  /** @param {number} change */
  const newLine = (change) => {
    depth += change;
    return `\n${"  ".repeat(Math.max(0, Math.min(depth, MAX_INDENT)))}`;
  };
  const parts = tokens.map((token, i) => {
    if (token === "{" || token === "[") return token + newLine(1);
    if (token === "}" || token === "]") return newLine(-1) + token;
    if (token === ",") return token + newLine(0);
    if (token === ":") return ": ";
    if (!colored || tokens[i + 1] === ":") return token;
    return html`<span class=${token.startsWith('"') ? "json-string" : "json-literal"}>${token}</span>`;
  });
  return colored ? parts : parts.join("");
}
