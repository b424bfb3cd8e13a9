/** @import { View } from "../lib/view.js" */
/** @import { Form } from "../ui/dialog.js" */
/** @import { Values } from "../ui/forms.js" */

import { ApiError, asError, get, send } from "../lib/api.js";
import { path } from "../lib/urls.js";
import { openForm } from "../ui/dialog.js";
import { checkbox, input } from "../ui/forms.js";
import { notice } from "../ui/parts.js";
import { html } from "../vendor/lit-html.js";
import { preview } from "./content.js";
import { RecordEditor } from "./editor.js";
import { protoChooser } from "./formats.js";

/** @typedef {{ record: Api["Record"], route: string }} Original */

/**
 * Asks for a new record, or for changes to a copy. The topic's schemas are the default formats.
 * @param {View} view
 * @param {string} topic
 * @param {() => void} [onSent]
 * @param {Original} [original]
 */
export async function sendRecord(view, topic, onSent, original) {
  /** @type {Api["TopicSchemas"]} */
  let schemas = {};
  let failure = "";
  try {
    schemas = await get(path`/topics/${topic}/schemas`, view.signal);
  } catch (error) {
    failure = asError(error).message;
  }
  // The user may have left, or clicked again, while the schemas were loading.
  if (view.signal.aborted || document.querySelector("dialog[open]")) return;
  const editor = new RecordEditor(view, topic, schemas, original?.record);
  const files = protoChooser(topic);
  const route = original ? `${original.route}/resend` : path`/topics/${topic}/records`;
  openSendForm(view, onSent, {
    title: original ? `Edit a copy of offset ${original.record.offset}` : `Send a record to ${topic}`,
    body: (values) => [
      failure && notice("warn", "The topic's schemas cannot be loaded", failure),
      editor.draw(values),
      files.draw(editor.formats(values)),
    ],
    post: (values, strict) =>
      files.use(values, async (protoFiles) => send("POST", route, { ...editor.request(values), protoFiles, strict })),
  });
}

/**
 * @param {View} view
 * @param {string} topic
 * @param {(() => void) | undefined} onSent
 * @param {Original} original
 */
export function resendRecord(view, topic, onSent, { route }) {
  const hint = "The copy has the same key, value and headers, and a new timestamp. Every group of the topic gets it.";
  openSendForm(view, onSent, {
    title: "Send this record again",
    body: () => input("To topic", "topic", { value: topic, required: true, hint }),
    post: (values, strict) => send("POST", `${route}/resend`, { topic: values.topic, strict }),
  });
}

/**
 * @param {View} view
 * @param {string} topic
 * @param {(() => void) | undefined} onSent
 * @param {Original} original
 */
export function sendTombstone(view, topic, onSent, { record, route }) {
  openSendForm(view, onSent, {
    title: "Send a tombstone for this key?",
    danger: true,
    body: () => html`<p class="mono wrap">${preview(record.key)}</p>
      <p>A record with the same key and headers and a null value goes to partition ${record.partition} of ${topic}.
        If the topic is compacted, all earlier records of the key in that partition are then deleted, including those written after this record.</p>`,
    post: (_, strict) => send("POST", `${route}/resend`, { value: null, strict }),
  });
}

/**
 * The node refuses a record that lacks the topic's schema. Only then does the form offer to send it anyway.
 * @param {View} view
 * @param {(() => void) | undefined} onSent
 * @param {Pick<Form, "title" | "body" | "danger"> & { post: (values: Values, strict: boolean) => Promise<Api["SentRecord"]> }} form
 */
function openSendForm(view, onSent, { body, post, ...form }) {
  let wasRefused = false;
  openForm(view, {
    ...form,
    action: "Send",
    body: (values) => [body(values), wasRefused ? checkbox("Send it anyway", "anyway") : null],
    async submit(values) {
      const sent = await post(values, !values.anyway).catch((error) => {
        wasRefused ||= error instanceof ApiError && error.status === 409;
        throw error;
      });
      onSent?.();
      return `Sent to partition ${sent.partition}${values.topic ? ` of ${values.topic}` : ""} at offset ${sent.offset}.`;
    },
  });
}
