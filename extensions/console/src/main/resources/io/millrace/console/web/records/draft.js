import { prettyJson } from "../ui/json.js";
import { hexOf } from "./content.js";

/**
 * What the fields of a form hold at first. Undefined if the form cannot show that part of a record exactly.
 * @typedef {{ text: string, format: string } | undefined} Draft
 */

/**
 * @param {Api["Content"]} content
 * @param {"key" | "value"} part
 * @returns {Draft}
 */
export function draftOf(content, part) {
  const { decoded, text } = content;
  if (content.truncated || decoded?.json?.truncated) return undefined;
  const json = decoded?.json?.text;
  // The node cannot tell that JSON from an outdated .proto file lacks fields of the registered schema.
  const lacksFields = decoded?.problem && decoded.format === "schema";
  if (json !== undefined && !lacksFields)
    return { text: part === "key" ? json : String(prettyJson(json, false)), format: decoded?.format ?? "schema" };
  // A browser removes line ends from the field of the key, and carriage returns from that of the value.
  return text === undefined || (part === "key" ? /[\r\n]/ : /\r/).test(text)
    ? { text: hexOf(content), format: "hex" }
    : { text, format: "text" };
}

/**
 * @param {Api["Record"]} record
 * @returns {Draft}
 */
export function draftOfHeaders({ headers, truncated }) {
  const isText = headers.every(({ value }) => value?.text !== undefined && !/[\r\n]/.test(value.text));
  const lines = [];
  for (const { name, value } of headers) {
    if (!value || !/^[^=\s]+$/.test(name)) return undefined;
    lines.push(`${name}=${isText ? value.text : hexOf(value)}`);
  }
  return truncated ? undefined : { text: lines.join("\n"), format: isText ? "text" : "hex" };
}
