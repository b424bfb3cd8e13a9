package io.millrace.protocol.legacy;

import io.millrace.protocol.ApiKey;
import io.millrace.protocol.message.PrivateRequest;
import io.millrace.protocol.message.RequestMessage;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the {@link LegacyForm} of a request. */
public final class LegacyForms {
  private static final Map<ApiKey, LegacyForm> FORMS =
      Map.of(
          ApiKey.READ_METADATA,
          new MetadataForm(),
          ApiKey.READ_METADATA_CHANGES,
          new MetadataForm(),
          ApiKey.ACT_FOR_USER,
          new ActForUserForm(),
          ApiKey.GET_NODE_REPORT,
          new NodeReportForm(),
          ApiKey.PROBE_BROKER,
          new ProbeForm(),
          ApiKey.DESCRIBE_TIERS,
          new TiersForm(),
          ApiKey.RESTORE_CLUSTER,
          new RestoreForm());

  private static final Set<ApiKey> CARRIERS =
      EnumSet.of(
          ApiKey.ALTER_CONFIGS,
          ApiKey.DESCRIBE_CONFIGS,
          ApiKey.API_VERSIONS,
          ApiKey.DESCRIBE_LOG_DIRS,
          ApiKey.CREATE_TOPICS);

  /** A private request that has arrived in its old form, and must be answered in it. */
  public record Unwrapped(PrivateRequest request, LegacyForm form) {}

  private LegacyForms() {}

  /**
   * The form for an old broker. Null if there is none, or if it would drop a part of the request,
   * so that the broker would do something else than was asked.
   */
  public static @Nullable LegacyForm of(PrivateRequest request) {
    LegacyForm form = FORMS.get(request.apiKey());
    return form != null && request.equals(form.unwrap(form.wrap(request))) ? form : null;
  }

  /** Null for an ordinary request. */
  public static @Nullable Unwrapped unwrap(RequestMessage carrier) {
    if (CARRIERS.contains(carrier.apiKey())) {
      for (LegacyForm form : FORMS.values()) {
        PrivateRequest request = form.unwrap(carrier);
        if (request != null) {
          return new Unwrapped(request, form);
        }
      }
    }
    return null;
  }
}
