package io.millrace.server.sasl;

import io.millrace.protocol.acl.Principal;
import io.millrace.server.identity.Identity;
import java.net.InetAddress;
import java.util.function.BooleanSupplier;

/**
 * The result of a login outside of SASL.
 *
 * @param revision see {@link Identity#userRevision}
 * @param isValid false once the user is removed, the password is changed or the session is over
 */
public record ProvenUser(Principal principal, long revision, BooleanSupplier isValid) {
  public Identity at(InetAddress address) {
    return Identity.anonymous(address).asUser(principal, revision);
  }
}
