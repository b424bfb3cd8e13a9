package io.millrace.tools.scripts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.tools.Main;
import io.millrace.tools.cli.CommandFailure;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

final class KafkaScriptsTest {
  private static final CommandLine MILLRACE = Main.commandLine();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          topics -topic a --create --config=x=y | topics create --topic a --config x=y
          topics --list | topics list --names
          consumer-groups --describe --group g --members | groups members --group g
          consumer-groups --reset-offsets --group g --all-topics --to-latest | groups reset-offsets --group g --all-topics --to-latest
          console-producer --topic a --producer.config f --request-required-acks 1 | produce --topic a --command-config f --acks 1
          console-consumer --whitelist a.* --max-messages 1 | consume --include a.* --max-messages 1
          metadata-quorum describe --status | quorum describe
          acls --add --allow-principal User:a --producer --topic t --resource-pattern-type PREFIXED | acls add --user User:a --producer --topic t --prefixed
          acls --remove --force --deny-principal User:a --deny-host ::1 --cluster | acls remove --deny --user User:a --host ::1 --cluster
          configs --alter --entity-type topics --entity-name t --add-config a=[b,c],d=1 | configs alter --topic t a=b,c d=1
          configs --describe --entity-type brokers --entity-default | configs describe --broker-defaults
          configs --alter --entity-type users --entity-default --entity-type clients --entity-name c --add-config a=1 | quotas set --user-defaults --client c a=1
          configs --describe --entity-type brokers | configs describe
          configs --alter --user u --delete-config a,b | quotas remove --user u a b
          """)
  void script_becomesAValidCommand(String script, String expected) {
    List<String> command = translate(script);

    assertThat(String.join(" ", command)).isEqualTo(expected);
    assertThat(MILLRACE.parseArgs(command.toArray(String[]::new)).errors()).isEmpty();
  }

  @Test
  void scramCredentials_becomeOnePassword() {
    String both = "SCRAM-SHA-256=[iterations=8192,password=a=b],SCRAM-SHA-512=[password=a=b]";

    assertThat(translate("configs --alter --user u --add-config " + both))
        .containsExactly("set-password", "--password=a=b", "--user", "u");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          topics --list --delete | exactly one
          acls --add --allow-principal User:a --deny-principal User:b | either
          acls --remove --allow-principal User:a --resource-pattern-type any | literal or prefixed
          configs --alter --entity-type | needs a value
          configs --alter --entity-type topic --entity-name t | topics
          configs --alter --user u --add-config hunter2 | KEY=VALUE
          configs --alter --user u --add-config SCRAM-SHA-256=[password=hunter2],a=1 | only SCRAM
          configs --alter --user u --add-config SCRAM-SHA-256=[password=hunter2],SCRAM-SHA-512=[password=b] | same password
          """)
  void whatHasNoTranslation_isRefusedWithoutThePassword(String script, String advice) {
    assertThatThrownBy(() -> translate(script))
        .isInstanceOf(CommandFailure.class)
        .hasMessageContaining(advice)
        .hasMessageNotContaining("hunter2");
  }

  @Test
  void addresses_mayHaveAListenerAndLackAHost() {
    Arguments arguments = new Arguments(List.of("--broker-list=:1, SSL-HOST://a:2,[::1]:3"));

    assertThat(Brokers.takeFrom(arguments).addresses()).contains("localhost:1,a:2,[::1]:3");
  }

  private static List<String> translate(String line) {
    List<String> words = List.of(line.split(" "));
    return KafkaScripts.translate(
        "kafka-" + words.get(0), new Arguments(words.subList(1, words.size())));
  }
}
