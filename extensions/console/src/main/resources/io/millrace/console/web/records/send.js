/** @import { View } from "../lib/view.js" */

import { send } from "../lib/api.js";
import { path } from "../lib/urls.js";
import { openForm } from "../ui/dialog.js";
import { checkbox, input, optionalNumber, pairs, row, select, textarea } from "../ui/forms.js";

/**
 * @param {View} view
 * @param {string} topic
 * @param {() => void} [onSent]
 */
export function sendRecord(view, topic, onSent) {
  openForm(view, {
    title: `Send a record to ${topic}`,
    action: "Send",
    body: ({ tombstone }) => [
      input("Key", "key", { placeholder: "None" }),
      tombstone ? null : textarea("Value", "value", { rows: 6 }),
      checkbox("Send a null value, which deletes the key in a compacted topic", "tombstone"),
      textarea("Headers", "headers", { placeholder: "name=value", hint: "One per line." }),
      row(
        input("Partition", "partition", { type: "number", min: 0, placeholder: "Automatic" }),
        select("Key and values are", "encoding", { text: "Text", hex: "Hex", base64: "Base64" }),
      ),
    ],
    async submit(values) {
      /** @type {Api["SentRecord"]} */
      const sent = await send("POST", path`/topics/${topic}/records`, {
        key: values.key || null,
        value: values.value ?? null,
        headers: pairs(values.headers).map(([name, value]) => ({ name, value })),
        partition: optionalNumber(values.partition),
        encoding: values.encoding,
      });
      onSent?.();
      return `Sent to partition ${sent.partition} at offset ${sent.offset}.`;
    },
  });
}

/**
 * @param {View} view
 * @param {string} topic
 * @param {string} route of the record
 * @param {() => void} [onSent]
 */
export function resendRecord(view, topic, route, onSent) {
  const hint = "The copy has the same key, value and headers, and a new timestamp. Every group of the topic gets it.";
  openForm(view, {
    title: "Send this record again",
    action: "Send",
    body: () => input("To topic", "topic", { value: topic, required: true, hint }),
    async submit(values) {
      /** @type {Api["SentRecord"]} */
      const sent = await send("POST", `${route}/resend`, values);
      onSent?.();
      return `Sent to partition ${sent.partition} of ${values.topic} at offset ${sent.offset}.`;
    },
  });
}
