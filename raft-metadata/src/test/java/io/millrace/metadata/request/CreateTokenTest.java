package io.millrace.metadata.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.image.DelegationToken;
import io.millrace.metadata.image.MetadataImage;
import io.millrace.protocol.acl.Principal;
import java.util.List;
import org.junit.jupiter.api.Test;

class CreateTokenTest {

  private static final long DAY_MS = 86_400_000;

  private MetadataImage image = MetadataImage.EMPTY;

  @Test
  void expiredTokens_areRemovedOnlyIfTheClockOfTheControllerAgrees() {
    create("expired", Images.NOW_MS - 2 * DAY_MS);
    create("valid", Images.NOW_MS);
    create("from a clock that is ahead", Images.NOW_MS + 365 * DAY_MS);

    assertThat(image.credentials().tokens().containsKey("expired")).isFalse();
    assertThat(image.credentials().tokens().containsKey("valid")).isTrue();
  }

  private void create(String id, long issuedMs) {
    Principal alice = Principal.user("alice");
    long expiryMs = issuedMs + DAY_MS;
    DelegationToken token =
        new DelegationToken(
            id, alice, alice, List.of(), issuedMs, expiryMs, expiryMs, id, List.of());
    image =
        Images.after(
            image,
            new CreateToken(token, -1)
                .decide(image, Images.context(1, ConfigValidator.PERMISSIVE, broker -> true)));
  }
}
