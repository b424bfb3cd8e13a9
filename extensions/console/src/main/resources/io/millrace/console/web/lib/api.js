/** @import { Query } from "./urls.js" */
import { withQuery } from "./urls.js";

const READ_TIMEOUT_MS = 20000;

/** What the session has told about the node that serves the pages. */
export const servingNode = { readOnly: false };

/** A refusal by the node, with its HTTP status. */
export class ApiError extends Error {
  /**
   * @param {number} status
   * @param {string} message
   */
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

/** @param {unknown} thrown */
export function asError(thrown) {
  return thrown instanceof Error ? thrown : new Error(String(thrown));
}

/**
 * @template T
 * @param {string} route below `/api/v1`
 * @param {AbortSignal} signal
 * @param {Query} query
 * @returns {Promise<T>}
 */
export function get(route, signal, query = {}) {
  return send(
    "GET",
    withQuery(route, query),
    undefined,
    AbortSignal.any([signal, AbortSignal.timeout(READ_TIMEOUT_MS)]),
  );
}

/**
 * @template T
 * @param {"GET" | "POST" | "PUT" | "PATCH" | "DELETE"} method
 * @param {string} route below `/api/v1`
 * @param {object} [body]
 * @param {AbortSignal} [signal]
 * @returns {Promise<T>}
 */
export async function send(method, route, body, signal) {
  // A browser would resolve these, and so send the request to another resource.
  if (/^[^?]*\/\.{0,2}(\/|\?|$)/.test(route)) {
    throw new ApiError(
      400,
      "A name that is empty, “.” or “..” cannot be part of a URL. Use the millrace command for it.",
    );
  }
  // The first header tells the node that this is its own page, whatever a proxy does to Host.
  const headers = { "X-Requested-With": "millrace-console", ...(body && { "Content-Type": "application/json" }) };
  const response = await fetch(`api/v1${route}`, { method, headers, body: JSON.stringify(body), signal }).catch(() => {
    throw new Error("This node does not answer. Check that it runs, or open the console of another node.");
  });
  if (response.ok) {
    return response.status === 204 ? /** @type {T} */ (undefined) : response.json();
  }
  if (response.status === 401 && route !== "/session") {
    dispatchEvent(new Event("sessionend"));
  }
  const failure = await response.json().catch(() => ({}));
  // The explanation follows the name of the call and the error code.
  const explanation = failure.message?.split(`${failure.error}: `).at(-1);
  throw new ApiError(
    response.status,
    explanation ?? `A proxy in front of the node answered with HTTP status ${response.status}.`,
  );
}
