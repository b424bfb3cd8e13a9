package io.millrace.console.pages;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.console.HttpNodes;
import io.millrace.console.api.ApiClient;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console of a node with logins and permissions. */
@Tag("thorough")
@Tag("browser")
class SecuredPagesIT {
  @TempDir private static Path directory;
  @AutoClose private static Browser browser;
  @AutoClose private static HttpNodes nodes;
  private static ApiClient api;

  @BeforeAll
  static void start() {
    browser = new Browser(directory);
    nodes =
        new HttpNodes(
                directory,
                1,
                id ->
                    Map.of(
                        "listener.security.protocol.map",
                        "CLIENT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                        "super.users",
                        "User:admin",
                        "sasl.mechanism.inter.broker.protocol",
                        "SCRAM-SHA-256",
                        "sasl.jaas.config",
                        "Module required username=admin password=\""
                            + HttpNodes.ADMIN_PASSWORD
                            + "\";"))
            .startAll();
    api = new ApiClient(nodes.http(1).port(), "admin:" + HttpNodes.ADMIN_PASSWORD);
  }

  @AfterEach
  void noConsoleErrors() {
    browser.finishTest();
  }

  @Test
  void newUser_seesOnlyWhatWasAllowed_untilItIsRemoved() {
    api.call(201, "POST", "/topics", "{name: 'orders'}");
    api.call(201, "POST", "/topics", "{name: 'salaries'}");
    browser.open(api.port(), "/access").expectError("/session .* 401");
    logIn("admin", "wrong").see("is wrong").checkLayout("login");
    logIn("admin", HttpNodes.ADMIN_PASSWORD)
        .click("Add user")
        .fill("name", "ann")
        .fill("password", "ann-secret")
        .click("Save")
        .see("ann SCRAM")
        .checkLayout("users");
    browser
        .click("Permissions")
        .click("Add permission")
        .fill("user", "ann")
        .fill("patternType", "Name starts with")
        .fill("name", "ord")
        .checkLayout("add-permission");
    browser
        .click("Add")
        .see("User:ann Allow read on topics starting with “ord”")
        .checkLayout("permissions")
        .click("Add permission")
        .fill("type", "A group of users")
        .fill("user", "analysts")
        .fill("name", "reports")
        .click("Add")
        .see("Group:analysts Allow read on topic “reports”")
        .click("Topics")
        .see("salaries")
        .click("Log out admin");

    browser.expectError(" 403");
    assertThat(logIn("ann", "ann-secret").see("orders").text()).doesNotContain("salaries");
    browser
        .click("orders")
        .see("No records")
        .click("Send record")
        .click("Send")
        .see("Write")
        .click("Cancel");
    browser.click("Overview").see("Permission needed").checkLayout("forbidden");

    browser.expectError(" 401");
    api.call(204, "DELETE", "/users/ann", "");
    browser.see("Log in");
  }

  @Test
  void permissionsQuotasAndUsers_areChangedAndRemoved() {
    api.call(204, "PUT", "/users/bob", "{password: 'first'}");
    api.call(
        204,
        "POST",
        "/acls",
        "{principal: 'User:bob', operation: 'read', resourceType: 'group', name: 'a'}");
    api.call(
        204,
        "POST",
        "/acls",
        "{principal: 'User:bob', operation: 'read', resourceType: 'group', name: 'b'}");
    browser.open(api.port(), "/access/permissions?search=bob");
    logIn("admin", HttpNodes.ADMIN_PASSWORD)
        .click("Remove")
        .click("Remove")
        .see("Removed the permission");
    assertThat(api.get("/acls?search=bob").findValuesAsText("name")).containsExactly("b");

    browser
        .click("Quotas")
        .click("Add quota")
        .fill("limit", "1.5")
        .fill("user", "*")
        .click("Save")
        .see("Each user Produce: 1.5 MiB/s")
        .checkLayout("quotas");
    browser
        .click("Edit")
        .fill("limit", "2")
        .click("Save")
        .see("Produce: 2 MiB/s")
        .click("Remove")
        .click("Remove")
        .see("No quotas");

    browser
        .open(api.port(), "/access?search=bob")
        .click("Set password")
        .fill("password", "second")
        .click("Save")
        .see("Changed the password");
    assertThat(new ApiClient(api.port(), "bob:second").get("/topics").get("total").asInt())
        .isZero();
    browser.click("Remove").click("Remove").see("No matches").click("Log out admin").see("Log in");
  }

  private static Browser logIn(String user, String password) {
    return browser.fill("user", user).fill("password", password).click("Log in");
  }
}
