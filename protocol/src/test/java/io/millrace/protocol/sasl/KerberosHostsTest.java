package io.millrace.protocol.sasl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KerberosHostsTest {
  private final Map<String, String> dns =
      new HashMap<>(Map.of("10.0.0.1", "one", "10.0.0.2", "two", "::1", "two"));
  private final List<String> asked = new ArrayList<>();

  @ParameterizedTest
  @CsvSource({"10.0.0.1, one", "::1, two", "10.0.0.2, 10.0.0.2"})
  void address_standsForItsName_unlessItHasAPrincipal(String address, String name) {
    assertThat(hosts(false).ticket(address, address, this::askKdc)).isEqualTo(name);
  }

  @Test
  void alias_standsForTheBrokerThatWasReached_onlyIfTheClientAsksForThat() {
    KerberosHosts hosts = hosts(true);

    assertThat(hosts.ticket("alias", "10.0.0.1", this::askKdc)).isEqualTo("one");
    assertThat(hosts.ticket("alias", "10.0.0.2", this::askKdc)).isEqualTo("two");
    assertThatThrownBy(() -> hosts(false).ticket("alias", "10.0.0.1", this::askKdc))
        .hasMessage("unknown: alias");
  }

  @Test
  void nameThatWorked_isUsedUntilItIsForgotten() {
    KerberosHosts hosts = hosts(false);
    hosts.ticket("10.0.0.1", "10.0.0.1", this::askKdc);
    dns.put("10.0.0.1", "two");

    hosts.ticket("10.0.0.1", "10.0.0.1", this::askKdc);
    hosts.forget();
    hosts.ticket("10.0.0.1", "10.0.0.1", this::askKdc);

    assertThat(asked).containsExactly("10.0.0.1", "one", "one", "10.0.0.1", "two");
  }

  private KerberosHosts hosts(boolean resolvesAliases) {
    return new KerberosHosts(resolvesAliases, address -> dns.getOrDefault(address, address));
  }

  private String askKdc(String host) {
    asked.add(host);
    if (!List.of("one", "two", "10.0.0.2").contains(host)) {
      throw LoginFailure.refused("unknown: " + host);
    }
    return host;
  }
}
