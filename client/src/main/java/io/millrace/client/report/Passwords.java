package io.millrace.client.report;

import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds passwords in the settings and messages of connectors. */
public final class Passwords {
  public static final String HIDDEN = "[hidden]";

  private static final Pattern KEY =
      Pattern.compile(
          "(?i)(password|passwd|passphrase|secret|token|credentials?|jaas\\.config|user\\.info"
              + "|header\\.authorization|sas-token\\..+|\\.sse\\.key"
              + "|(api|access|account|secret|private|keystore)[._-]?key)$");

  /** A parameter such as password=x, or the password in user:x@host. */
  private static final Pattern IN_TEXT =
      Pattern.compile(
          "(?i)(?:password|pwd|secret|token)=(\"[^\"]*+\"|\\{[^}]*+}|[^\\s&;]++)"
              + "|://[^\\s/:@;?$]{0,256}+:([^\\s/;]{1,1024})@");

  private Passwords() {}

  /** Whether the name of a setting says that its whole value is secret. */
  public static boolean isSecret(String key) {
    return KEY.matcher(key).find();
  }

  /** The value of a setting, as it may be shown. */
  public static String hide(String key, String value) {
    return isSecret(key) ? HIDDEN : hide(value);
  }

  /** The text without the passwords in its URLs. */
  public static String hide(String text) {
    return replace(text, password -> HIDDEN);
  }

  /** Replaces each password in the URLs of a text. */
  public static String replace(String text, UnaryOperator<String> replacement) {
    StringBuilder result = new StringBuilder();
    int copied = 0;
    for (Matcher found = IN_TEXT.matcher(text); found.find(); ) {
      int group = found.group(1) != null ? 1 : 2;
      result.append(text, copied, found.start(group)).append(replacement.apply(found.group(group)));
      copied = found.end(group);
    }
    return result.append(text, copied, text.length()).toString();
  }
}
