package io.millrace.metadata.image;

import io.millrace.protocol.sasl.ScramCredential;
import io.millrace.protocol.sasl.ScramText;
import java.util.List;
import java.util.Objects;

/**
 * What clients can log in with.
 *
 * @param users by name; each has at least one credential, and at most one per mechanism
 * @param tokens by id, including expired ones that were not removed yet
 */
public record CredentialsImage(
    PersistentMap<String, List<ScramCredential>> users,
    PersistentMap<String, DelegationToken> tokens,
    Setup setup) {
  public static final CredentialsImage EMPTY =
      new CredentialsImage(PersistentMap.empty(), PersistentMap.empty(), new Setup("", List.of()));

  /**
   * Written together with the first user.
   *
   * @param decoySecret lets all brokers invent the same salt for an unknown user; empty before that
   * @param initialUsers the ids of the entries in node configurations that were applied
   */
  public record Setup(String decoySecret, List<String> initialUsers) {
    public Setup {
      initialUsers = List.copyOf(initialUsers);
    }

    /** A setup with a new secret. */
    public static Setup random() {
      return new Setup(ScramText.random(), List.of());
    }

    @Override
    public String toString() {
      return "Setup(initialUsers=" + initialUsers + ")";
    }
  }

  /** The credentials of a user; empty if there is no such user. */
  public List<ScramCredential> of(String user) {
    return Objects.requireNonNullElse(users.get(user), List.of());
  }

  public CredentialsImage withoutUser(String name) {
    return new CredentialsImage(users.without(name), tokens, setup);
  }

  public CredentialsImage withoutToken(String id) {
    return new CredentialsImage(users, tokens.without(id), setup);
  }
}
