package io.millrace.bench.zones;

/** The kinds of requests to S3, with typical delays and the list prices of us-east-1. */
enum StoreRequest {
  PUT(150, 5),
  GET(70, 0.4),
  LIST(70, 5),
  DELETE(70, 0);

  final int delayMillis;
  final double dollarsPerMillion;

  StoreRequest(int delayMillis, double dollarsPerMillion) {
    this.delayMillis = delayMillis;
    this.dollarsPerMillion = dollarsPerMillion;
  }

  /** Classifies the first line of an HTTP request whose path begins with the bucket. */
  static StoreRequest of(String line) {
    if (line.startsWith("DELETE ") || line.matches("POST [^?]*\\?delete\\b.*")) {
      return DELETE;
    }
    if (line.startsWith("GET ") || line.startsWith("HEAD ")) {
      return line.matches("GET /[^/?]+/?\\?.*") ? LIST : GET;
    }
    return PUT;
  }
}
