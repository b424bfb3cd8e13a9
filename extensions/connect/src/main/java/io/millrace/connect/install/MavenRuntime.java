package io.millrace.connect.install;

import eu.maveniverse.maven.mima.context.Context;
import eu.maveniverse.maven.mima.context.ContextOverrides;
import eu.maveniverse.maven.mima.context.MavenSystemHome;
import eu.maveniverse.maven.mima.context.MavenUserHome;
import eu.maveniverse.maven.mima.runtime.standalonestatic.StandaloneStaticRuntime;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.maven.model.profile.ProfileSelector;
import org.apache.maven.settings.Profile;
import org.apache.maven.settings.Repository;
import org.apache.maven.settings.Settings;
import org.apache.maven.settings.building.SettingsBuilder;
import org.apache.maven.settings.building.SettingsBuildingException;
import org.eclipse.aether.repository.RemoteRepository;
import org.eclipse.aether.repository.RepositoryPolicy;
import org.jspecify.annotations.Nullable;

/**
 * Corrects the places where MIMA reads settings.xml differently from Maven: inactive proxies,
 * offline mode, and the order and policies of repositories. An instance creates one context.
 */
final class MavenRuntime extends StandaloneStaticRuntime {
  private boolean isOffline;
  private List<Profile> profiles = List.of();

  @Override
  protected Settings newEffectiveSettings(
      ContextOverrides overrides,
      MavenUserHome user,
      MavenSystemHome system,
      SettingsBuilder builder)
      throws SettingsBuildingException {
    Settings settings = super.newEffectiveSettings(overrides, user, system, builder);
    settings.getProxies().removeIf(proxy -> !proxy.isActive());
    isOffline = settings.isOffline();
    return settings;
  }

  @Override
  protected List<Profile> activeProfilesByActivation(
      ContextOverrides overrides, Path base, Settings settings, ProfileSelector selector) {
    profiles = super.activeProfilesByActivation(overrides, base, settings, selector);
    return profiles;
  }

  boolean isOffline() {
    return isOffline;
  }

  /** Later profiles come first. Central comes last, unless a profile redefines it. */
  List<RemoteRepository> repositories(Context context) {
    Map<String, RemoteRepository> byId = new LinkedHashMap<>();
    for (int i = profiles.size() - 1; i >= 0; i--) {
      for (Repository given : profiles.get(i).getRepositories()) {
        byId.putIfAbsent(
            given.getId(),
            new RemoteRepository.Builder(given.getId(), given.getLayout(), given.getUrl())
                .setReleasePolicy(policy(given.getReleases()))
                .setSnapshotPolicy(policy(given.getSnapshots()))
                .build());
      }
    }
    byId.putIfAbsent(ContextOverrides.CENTRAL.getId(), ContextOverrides.CENTRAL);
    return context
        .repositorySystem()
        .newResolutionRepositories(context.repositorySystemSession(), List.copyOf(byId.values()));
  }

  private static RepositoryPolicy policy(
      org.apache.maven.settings.@Nullable RepositoryPolicy given) {
    return new RepositoryPolicy(
        given == null || given.isEnabled(),
        given == null || given.getUpdatePolicy() == null
            ? RepositoryPolicy.UPDATE_POLICY_DAILY
            : given.getUpdatePolicy(),
        RepositoryPolicy.CHECKSUM_POLICY_FAIL);
  }
}
