/** @import { Resource, View } from "../lib/view.js" */

import { get, send } from "../lib/api.js";
import { bytes, count, plural } from "../lib/format.js";
import { path } from "../lib/urls.js";
import { sendRecord } from "../records/send.js";
import { confirmAction } from "../ui/dialog.js";
import { badge, changeButton, heading, loaded, tabs } from "../ui/parts.js";

/**
 * The heading, actions and tabs around each page of a topic.
 * @param {View} view
 * @param {string} name
 * @param {(topic: Api["Topic"]) => unknown} content
 * @param {() => void} [onChange] called after records were sent or deleted
 */
export function topicFrame(view, name, content, onChange) {
  const base = path`/topics/${name}`;
  /** @type {Resource<Api["Topic"]>} */
  const topic = view.poll((signal) => get(base, signal));
  const actions = [
    changeButton("Delete topic", () => deleteTopic(view, name), "danger"),
    changeButton("Empty topic", () => emptyTopic(view, name, onChange), "danger"),
    changeButton("Send record", () => sendRecord(view, name, onChange), "primary", "plus"),
  ];
  return () => [
    heading(name, {
      parent: "Topics",
      about: topic.data && summary(topic.data),
      actions: topic.data?.internal === false ? actions : null,
    }),
    loaded(topic, (data) => [
      tabs(view, {
        Records: base,
        Partitions: `${base}/partitions`,
        Consumers: `${base}/consumers`,
        Configuration: `${base}/configs`,
      }),
      content(data),
    ]),
  ];
}

/** @param {Api["Topic"]} topic */
export function topicState({ status, leaderless, underReplicated }) {
  if (status === "healthy") return badge("Healthy", "good");
  if (status === "unknown") return badge("Unknown");
  if (leaderless > 0) return badge(`${count(leaderless)} without leader`, "bad");
  if (status === "critical") return badge("Refuses writes", "bad");
  return badge(underReplicated > 0 ? `${count(underReplicated)} under-replicated` : "Needs attention", "warn");
}

/** @param {Api["Topic"]} topic */
function summary(topic) {
  const facts = [
    plural(topic.partitions, "partition"),
    plural(topic.replicationFactor, "replica"),
    topic.records && plural(topic.records, "record"),
    topic.bytes && bytes(topic.bytes),
  ];
  return [topicState(topic), " ", facts.filter(Boolean).join(" · ")];
}

/**
 * @param {View} view
 * @param {string} name
 */
function deleteTopic(view, name) {
  confirmAction(view, {
    title: `Delete topic ${name}?`,
    effect:
      "All its records are deleted on all nodes. Only during the cluster's grace period, if it has one, can 'millrace topics undelete' bring them back.",
    action: "Delete",
    typeToConfirm: name,
    run: () => send("DELETE", path`/topics/${name}`),
    done: `Deleted topic ${name}.`,
    leaveTo: "/topics",
  });
}

/**
 * @param {View} view
 * @param {string} name
 * @param {() => void} [onChange]
 */
function emptyTopic(view, name, onChange) {
  confirmAction(view, {
    title: `Empty topic ${name}?`,
    effect:
      "All its records are deleted, also those that nobody has read. Its partitions and configs stay. This cannot be undone.",
    action: "Delete all records",
    typeToConfirm: name,
    run: () => send("DELETE", path`/topics/${name}/records`).then(() => onChange?.()),
    done: `Emptied topic ${name}.`,
  });
}
