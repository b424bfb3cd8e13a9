package io.millrace.connect.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import io.millrace.protocol.sasl.ClientLogin;
import io.millrace.protocol.security.SecuritySettings;
import io.millrace.protocol.tls.TlsKeys;
import io.millrace.text.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Translates Millrace's client settings into Kafka's. Millrace's client has defaults and short
 * forms that Kafka's lacks.
 */
public final class KafkaLogin {
  private static final String SECURITY = "org.apache.kafka.common.security.";
  private static final String DNS_LOOKUP = "client.dns.lookup";

  private KafkaLogin() {}

  /** The address and the security settings. */
  public static Map<String, String> of(Properties client) throws IOException {
    Map<String, String> settings = new TreeMap<>();
    for (String key : client.stringPropertyNames()) {
      if (key.matches("bootstrap\\.servers|security\\.protocol|(ssl|sasl)\\..*")) {
        settings.put(key, client.getProperty(key, ""));
      }
    }
    if (settings.getOrDefault("security.protocol", "").toUpperCase(Locale.ROOT).contains("SASL")) {
      completeSasl(settings, client.getProperty(DNS_LOOKUP, ""));
    }
    completeTls(settings);
    return settings;
  }

  private static void completeSasl(Map<String, String> settings, String dnsLookup) {
    String mechanism = ClientLogin.mechanismOf(new SecuritySettings(settings));
    settings.put(ClientLogin.MECHANISM, mechanism);
    String user = settings.remove(ClientLogin.USERNAME);
    String password = settings.remove(ClientLogin.PASSWORD);
    if (mechanism.equals("GSSAPI")) {
      ClientLogin.kerberosSettings(new SecuritySettings(settings).with(DNS_LOOKUP, dnsLookup))
          .forEach(settings::putIfAbsent);
    } else if (mechanism.equals("OAUTHBEARER")) {
      settings.putIfAbsent(
          ClientLogin.JAAS, SECURITY + "oauthbearer.OAuthBearerLoginModule required;");
      settings.putIfAbsent(
          "sasl.login.callback.handler.class",
          SECURITY + "oauthbearer.OAuthBearerLoginCallbackHandler");
    } else if (user != null && password != null) {
      String module =
          mechanism.equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
      settings.put(
          ClientLogin.JAAS,
          SECURITY
              + module
              + " required username="
              + quoted(user.strip())
              + " password="
              + quoted(password)
              + ";");
    }
  }

  private static String quoted(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  private static void completeTls(Map<String, String> settings) throws IOException {
    if (settings.containsKey(TlsKeys.AUTHORITIES) || isPem(settings.get(TlsKeys.TRUSTSTORE))) {
      settings.put(TlsKeys.TRUSTSTORE_TYPE, "PEM");
    }
    String keyFile = settings.remove(TlsKeys.KEY_FILE);
    if (keyFile != null && isPem(settings.get(TlsKeys.KEYSTORE))) {
      settings.put(TlsKeys.KEY, TextFiles.read(Path.of(keyFile.strip())));
      settings.put(
          TlsKeys.CHAIN,
          TextFiles.read(Path.of(requireNonNull(settings.remove(TlsKeys.KEYSTORE)).strip())));
    }
    if (settings.containsKey(TlsKeys.KEY) || isPem(settings.get(TlsKeys.KEYSTORE))) {
      settings.put(TlsKeys.KEYSTORE_TYPE, "PEM");
    }
  }

  private static boolean isPem(@Nullable String file) throws IOException {
    return file != null
        && !file.isBlank()
        && Files.readString(Path.of(file.strip()), ISO_8859_1).contains("-----BEGIN ");
  }
}
