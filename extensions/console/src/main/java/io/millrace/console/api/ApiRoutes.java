package io.millrace.console.api;

import io.millrace.console.http.Router;

/** The routes of the pages and their API. */
public final class ApiRoutes {
  private ApiRoutes() {}

  public static void addTo(Router router) {}
}
