package io.millrace.tools;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.health.Check;
import io.millrace.health.Finding;
import io.millrace.health.HealthReport;
import io.millrace.health.Subject;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("thorough")
class AdvisedCommandsTest {

  @ParameterizedTest
  @EnumSource(Check.class)
  void commandOfAFinding_exists(Check check) {
    Finding finding = check.found(new Subject(1, "orders", "billing"), "");
    String command = new HealthReport(List.of(finding)).diagnoses().get(0).command();
    String[] words = Stream.of(command.split(" ")).skip(1).toArray(String[]::new);

    assertThat(Main.commandLineFor(words).parseArgs(words).unmatched()).isEmpty();
  }
}
