package io.millrace.console.pages;

import static io.millrace.console.HttpNodes.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.console.HttpNodes;
import io.millrace.console.RawHttp;
import io.millrace.console.api.ApiClient;
import io.millrace.protocol.tls.TestAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Single sign-on with npm's oidc-provider. nginx ends TLS, adds a path prefix, and sends each
 * request to the next of three nodes. The provider is another site, so the browser's rules for
 * cookies apply.
 */
@Tag("thorough")
@Tag("sign-on")
class SingleSignOnPagesIT {
  private static final String BUTTON = "Log in with single sign-on";

  private final List<Process> programs = new ArrayList<>();

  @AfterEach
  void stopPrograms() {
    programs.forEach(program -> program.destroyForcibly().onExit().join());
  }

  @Test
  void user_hasTheirCurrentGroups_andPasswordsOutliveTheProvider(@TempDir Path directory)
      throws IOException {
    String installed = System.getenv("MILLRACE_OIDC_PROVIDER");
    assumeTrue(installed != null, "This test needs MILLRACE_OIDC_PROVIDER; see CONTRIBUTING.md.");
    List<Integer> ports = HttpNodes.freePorts(2);
    RawHttp provider = RawHttp.plain(ports.get(0));
    int proxyPort = ports.get(1);
    String console = "https://" + Browser.OTHER_HOST + ":" + proxyPort + "/millrace";
    Map<String, String> file =
        new HashMap<>(
            HttpNodes.singleSignOn("http://localhost:" + provider.port(), "/jwks", console));
    file.put("http.oidc.client.secret", "console-secret");
    Process providerProcess =
        start(
            "node",
            installed + "/provider.js",
            Integer.toString(provider.port()),
            console + "/api/v1/session/oidc/callback");
    String teams =
        IntStream.range(0, 300)
            .mapToObj(i -> "\"/teams/with-a-name-as-long-as-an-id-" + i + "\"")
            .collect(Collectors.joining(","));
    eventually(() -> provider.send("POST", "/groups/ann", "[\"sales\",\"staff\"," + teams + "]"));

    try (Browser browser = new Browser(directory);
        HttpNodes nodes = new HttpNodes(directory, 3, id -> file)) {
      startProxy(directory, proxyPort, nodes);
      nodes.startAll();
      grant(nodes, "sales", "orders");
      grant(nodes, "staff", "outings");
      browser.expectError(" 403").open(console + "/#/topics").see(BUTTON).checkLayout("sign-on");

      browser.click(BUTTON).click("Cancel").see("refused the login").checkLayout("sign-on-refused");
      browser
          .click(BUTTON)
          .fill("user", "ann")
          .click("Sign in")
          .see("orders", "outings", "Log out ann");
      assertThat(browser.evaluate("location.href")).isEqualTo(console + "/#/topics");
      assertThat(browser.evaluate("document.cookie")).isEmpty();

      provider.send("POST", "/groups/ann", "[\"staff\"]");
      browser.seeNo("orders").see("outings", "Log out ann");

      browser.click("Log out ann").see(BUTTON).reload().click(BUTTON).see("outings", "Log out ann");

      providerProcess.destroyForcibly().onExit().join();
      browser.expectError(" 503").see("has not renewed your login").click("Log out ann");
      browser
          .click(BUTTON)
          .see("does not work at the moment")
          .click("Use a password instead")
          .fill("user", "admin")
          .fill("password", HttpNodes.ADMIN_PASSWORD)
          .checkLayout("sign-on-password")
          .click("Log in")
          .see("orders", "Log out admin")
          .finishTest();
    }
  }

  private static void grant(HttpNodes nodes, String group, String topic) {
    ApiClient admin = new ApiClient(nodes.http(1).port(), "admin:" + HttpNodes.ADMIN_PASSWORD);
    admin.call(201, "POST", "/topics", "{name: '" + topic + "'}");
    admin.call(
        204,
        "POST",
        "/acls",
        "{principal: 'Group:%s', operation: 'read', resourceType: 'topic', name: '%s'}"
            .formatted(group, topic));
  }

  /** Leaves Host at nginx's default, which has neither the browser's name nor its port. */
  private void startProxy(Path directory, int port, HttpNodes nodes) throws IOException {
    Files.writeString(
        directory.resolve("proxy.pem"), new TestAuthority("ca").issue("CN=console").pem());
    Files.writeString(
        directory.resolve("nginx.conf"),
        """
        daemon off; master_process off; pid nginx.pid;
        events {}
        http {
          access_log off;
          client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp;
          uwsgi_temp_path tmp; scgi_temp_path tmp;
          upstream millrace { server 127.0.0.1:%s; server 127.0.0.1:%s; server 127.0.0.1:%s; }
          server {
            listen 127.0.0.1:%s ssl;
            ssl_certificate proxy.pem;
            ssl_certificate_key proxy.pem;
            location = /favicon.ico { return 204; }
            location /millrace/ { proxy_pass http://millrace/; }
          }
        }
        """
            .formatted(nodes.http(1).port(), nodes.http(2).port(), nodes.http(3).port(), port));
    start("nginx", "-p", directory + "/", "-c", "nginx.conf", "-e", "stderr");
  }

  private Process start(String... command) throws IOException {
    Path log = Path.of("target", "sign-on-" + command[0] + ".log");
    Process program =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    programs.add(program);
    return program;
  }
}
