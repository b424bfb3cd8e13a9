package io.millrace.bench;

/** The values of the option {@code --only}. */
enum Product {
  MILLRACE,
  KAFKA
}
