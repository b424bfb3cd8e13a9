package io.millrace.server.config;

import io.millrace.protocol.acl.Principal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * Turns the subject of a certificate into a user name: {@code ssl.principal.mapping.rules}
 * (KIP-371). The first rule that matches decides. Immutable.
 *
 * <p>{@code CN} is a Millrace extension. It parses the subject, while a pattern such as {@code
 * .*CN=} also matches inside the value of another attribute.
 */
public final class PrincipalRules {
  static final String FORM = "DEFAULT, CN or RULE:pattern/replacement/[L|U], comma-separated";

  /** Text up to a slash that is not escaped. It may contain commas. */
  private static final String PART = "(?:[^\\\\/]|\\\\.)*+";

  private static final Pattern RULE =
      Pattern.compile(
          "\\G\\s*(?:(?<name>DEFAULT|CN)|RULE:(?<pattern>"
              + PART
              + ")/(?<replacement>"
              + PART
              + ")/(?<case>[LU]?))\\s*(?:,|$)");

  private interface Rule {
    @Nullable String apply(String subject);
  }

  private final String text;
  private final List<Rule> rules;

  private PrincipalRules(String text, List<Rule> rules) {
    this.text = text;
    this.rules = rules;
  }

  /** Null if the text is invalid. */
  static @Nullable PrincipalRules parse(String text) {
    List<Rule> rules = new ArrayList<>();
    Matcher rule = RULE.matcher(text);
    int end = 0;
    try {
      for (; rule.find(); end = rule.end()) {
        rules.add(rule(rule));
      }
    } catch (IllegalArgumentException | IndexOutOfBoundsException badPatternOrReplacement) {
      return null;
    }
    return end == text.length() && end > 0 ? new PrincipalRules(text, rules) : null;
  }

  private static Rule rule(Matcher rule) {
    String name = rule.group("name");
    if (name != null) {
      return name.equals("CN") ? PrincipalRules::commonName : subject -> subject;
    }
    Pattern pattern = Pattern.compile(rule.group("pattern"));
    String replacement = rule.group("replacement");
    String letters = rule.group("case");
    // This always matches, so a reference to a missing group fails now and not at a login.
    var unused = Pattern.compile("|" + pattern).matcher("").replaceAll(replacement);
    return subject -> {
      Matcher matcher = pattern.matcher(subject);
      if (!matcher.matches()) {
        return null;
      }
      String user = matcher.replaceAll(replacement);
      return switch (letters) {
        case "L" -> user.toLowerCase(Locale.ROOT);
        case "U" -> user.toUpperCase(Locale.ROOT);
        default -> user;
      };
    };
  }

  /** Null unless there is exactly one. */
  private static @Nullable String commonName(String subject) {
    try {
      List<Object> names =
          new LdapName(subject)
              .getRdns().stream()
                  .filter(part -> part.getType().equals("CN"))
                  .map(part -> part.getValue())
                  .toList();
      return names.size() == 1 && names.get(0) instanceof String name ? name : null;
    } catch (InvalidNameException e) {
      return null;
    }
  }

  /** The user; null if no rule matches, or the name is empty. */
  public @Nullable Principal userOf(X500Principal subject) {
    for (Rule rule : rules) {
      String user = rule.apply(subject.getName());
      if (user != null) {
        return user.isEmpty() ? null : Principal.user(user);
      }
    }
    return null;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PrincipalRules that && text.equals(that.text);
  }

  @Override
  public int hashCode() {
    return text.hashCode();
  }

  @Override
  public String toString() {
    return text;
  }
}
