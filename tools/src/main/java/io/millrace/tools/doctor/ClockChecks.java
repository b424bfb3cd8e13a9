package io.millrace.tools.doctor;

import io.millrace.client.Admin;
import io.millrace.client.BrokerClock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Finds the brokers that doubt their clocks. */
final class ClockChecks {
  private ClockChecks() {}

  /** Skips brokers that cannot or will not tell: other checks report why. */
  static List<Finding> of(Admin admin, Collection<Integer> brokers) {
    List<Finding> findings = new ArrayList<>();
    admin
        .describeClocks(brokers)
        .forEach(
            (broker, answer) -> {
              BrokerClock clock = answer.exceptionally(failure -> null).join();
              if (clock != null && clock.doubt() != null) {
                findings.add(
                    Finding.warning(
                        "clock",
                        "broker " + broker + " holds expiry, because " + clock.doubt(),
                        "Correct the clock, or accept it if it is right: millrace cluster clocks"));
              }
            });
    return findings;
  }
}
