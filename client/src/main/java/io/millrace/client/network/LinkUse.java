package io.millrace.client.network;

/**
 * The use of a connection. Brokers answer the requests of a connection in order, so fetches that
 * wait for data and commits that wait for replicas have their own connections.
 */
public enum LinkUse {
  REQUESTS,
  FETCHES,
  COORDINATOR,
  /** Fetches that must not wait behind a long poll. */
  SHORT_FETCHES,
  /** Requests that wait for changes of the metadata. */
  WATCHES
}
