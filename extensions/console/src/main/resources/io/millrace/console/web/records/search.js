/** @import { View } from "../lib/view.js" */

import { asError, send } from "../lib/api.js";
import { count } from "../lib/format.js";
import { path, withQuery } from "../lib/urls.js";
import { protoFilesFor } from "./formats.js";

const PAGE_RECORDS = 50;
const MAX_RECORDS = 1000;
const LIVE_RECORDS = 200;
const PREVIEW_BYTES = 1024;
const LIVE_PAUSE_MS = 1000;

/** The records for the filters in the URL. It asks the node for one short step at a time, so it can stop at any point. */
export class RecordSearch {
  /** @type {Api["Record"][]} */
  records = [];
  /** @type {Set<string>} */
  warnings = new Set();
  /** @type {Error | undefined} */
  error;
  scanned = 0;
  remaining = 0;
  running = false;

  #view;
  #route;
  #topic;
  #run = new AbortController();
  /**
   * Undefined before the first step, null after the last.
   * @type {string | null | undefined}
   */
  #next;
  /** @type {string | null | undefined} */
  #tail;

  /**
   * @param {View} view
   * @param {string} topic
   */
  constructor(view, topic) {
    const { live, ...query } = view.query;
    this.live = Boolean(live);
    this.query = query;
    this.#view = view;
    this.#topic = topic;
    this.#route = path`/topics/${topic}/records/search`;
    this.#start();
  }

  get canContinue() {
    return !this.running && !this.live && this.#next !== null;
  }

  more() {
    this.#start();
    this.#view.redraw();
  }

  stop() {
    this.#run.abort();
    this.running = false;
  }

  async #start() {
    this.#run = new AbortController();
    const signal = AbortSignal.any([this.#run.signal, this.#view.signal]);
    this.running = true;
    await (this.live ? this.#follow(signal) : this.#report(this.#readPage(signal), signal));
    if (!signal.aborted) {
      this.running = false;
      this.#view.redraw();
    }
  }

  /** @param {AbortSignal} signal */
  async #readPage(signal) {
    for (let missing = PAGE_RECORDS; missing > 0 && this.#next !== null; ) {
      const step = await this.#step(this.#next, missing, signal);
      missing -= step.records.length;
      this.#next = step.next;
      this.remaining = Number(step.remaining);
      if (this.records.length + step.records.length > MAX_RECORDS) {
        this.warnings.add(`Only the last ${count(MAX_RECORDS)} records that were loaded are shown.`);
      }
      this.records = [...this.records, ...step.records].slice(-MAX_RECORDS);
      this.#view.redraw();
    }
  }

  /** @param {AbortSignal} signal */
  async #follow(signal) {
    while (!signal.aborted) {
      if (!document.hidden) await this.#report(this.#readNew(signal), signal);
      this.#view.redraw();
      await new Promise((resolve) => setTimeout(resolve, LIVE_PAUSE_MS));
    }
  }

  /**
   * Reads newest first, so that the page keeps up with a topic of any speed.
   * @param {AbortSignal} signal
   */
  async #readNew(signal) {
    this.warnings.clear();
    let { records, next, tail } = await this.#step(this.#tail, LIVE_RECORDS, signal);
    while (this.#tail && next && records.length < LIVE_RECORDS) {
      const step = await this.#step(next, LIVE_RECORDS, signal);
      records = [...records, ...step.records];
      next = step.next;
    }
    this.#tail = tail;
    this.records = [...records, ...this.records].slice(0, LIVE_RECORDS);
  }

  /**
   * @param {string | null | undefined} cursor
   * @param {number} limit
   * @param {AbortSignal} signal
   */
  async #step(cursor, limit, signal) {
    const route = withQuery(this.#route, { ...this.query, limit, maxBytes: PREVIEW_BYTES, decode: true });
    /** @type {Api["Records"]} */
    const step = await send("POST", route, { cursor, protoFiles: protoFilesFor(this.#topic, this.query) }, signal);
    signal.throwIfAborted();
    this.error = undefined;
    this.scanned += Number(step.scanned);
    for (const warning of step.warnings) this.warnings.add(warning);
    return step;
  }

  /**
   * @param {Promise<void>} work
   * @param {AbortSignal} signal
   */
  #report(work, signal) {
    return work.catch((error) => {
      if (!signal.aborted) this.error = asError(error);
    });
  }
}
