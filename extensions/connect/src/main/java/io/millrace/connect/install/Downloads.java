package io.millrace.connect.install;

import eu.maveniverse.maven.mima.context.Context;
import eu.maveniverse.maven.mima.context.ContextOverrides;
import io.millrace.client.report.Passwords;
import io.millrace.connect.ConnectFailure;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.eclipse.aether.DefaultRepositorySystemSession;
import org.eclipse.aether.RepositoryException;
import org.eclipse.aether.artifact.Artifact;
import org.eclipse.aether.artifact.DefaultArtifact;
import org.eclipse.aether.collection.CollectRequest;
import org.eclipse.aether.graph.Dependency;
import org.eclipse.aether.graph.Exclusion;
import org.eclipse.aether.resolution.ArtifactRequest;
import org.eclipse.aether.resolution.ArtifactResult;
import org.eclipse.aether.resolution.DependencyRequest;
import org.eclipse.aether.transfer.AbstractTransferListener;
import org.eclipse.aether.transfer.ArtifactTransferException;
import org.eclipse.aether.transfer.TransferEvent;
import org.eclipse.aether.util.repository.SimpleArtifactDescriptorPolicy;
import org.eclipse.aether.util.repository.SimpleResolutionErrorPolicy;
import org.jspecify.annotations.Nullable;

/**
 * Gets artifacts through the mirrors, proxies, logins and local repository of the user's Maven
 * settings.
 */
public final class Downloads {
  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final @Nullable Path settings;
  private final Consumer<String> progress;

  /**
   * @param settings replaces ~/.m2/settings.xml
   * @param progress is called on any thread
   */
  public Downloads(@Nullable Path settings, Consumer<String> progress) {
    if (settings != null && !Files.isRegularFile(settings)) {
      throw new IllegalArgumentException("the Maven settings " + settings + " do not exist");
    }
    this.settings = settings;
    this.progress = progress;
  }

  /**
   * Downloads a jar with its runtime dependencies, or a single archive.
   *
   * @param libraries the coordinates of further jars. All jars share one version of each dependency
   * @param excluded GROUP:ARTIFACT of dependencies to leave out
   */
  List<Artifact> get(Artifact artifact, List<String> libraries, List<String> excluded)
      throws IOException {
    progress.accept("Getting " + artifact);
    MavenRuntime runtime = new MavenRuntime();
    try (Context maven = open(runtime)) {
      List<Artifact> artifacts =
          resolve(runtime, maven, artifact, libraries, excluded).stream()
              .map(ArtifactResult::getArtifact)
              .toList();
      for (Artifact resolved : artifacts) {
        checkLocalCopy(resolved.getFile().toPath());
      }
      return artifacts;
    } catch (RepositoryException e) {
      throw new ConnectFailure(
          "cannot download " + artifact + ": " + reason(e),
          "Run the command again to get the remaining files. Mirrors and proxies go into ~/.m2/settings.xml. For a machine without a network: millrace connect package --help");
    }
  }

  /**
   * The message of the innermost transfer exception, which names the file, the repository and the
   * problem.
   */
  private static String reason(RepositoryException failure) {
    Throwable reason = failure;
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof ArtifactTransferException) {
        reason = cause;
      }
    }
    return Passwords.hide(String.valueOf(reason.getMessage()));
  }

  private Context open(MavenRuntime runtime) throws IOException {
    ContextOverrides.Builder overrides =
        ContextOverrides.create()
            .withUserSettings(true)
            .withUserSettingsXmlOverride(settings)
            .withMavenSystemHomeOverride(mavenHome());
    try {
      return runtime.create(overrides.build());
    } catch (RuntimeException e) {
      throw new ConnectFailure(
          "cannot read the Maven settings "
              + (settings == null ? "in ~/.m2" : settings)
              + ": "
              + ConnectFailure.causeOf(e),
          "To see the details: mvn help:effective-settings");
    }
  }

  /** The Maven installation on the PATH, which may have global settings; null if there is none. */
  private static @Nullable Path mavenHome() throws IOException {
    for (String directory : System.getenv().getOrDefault("PATH", "").split(File.pathSeparator)) {
      Path mvn = Path.of(directory, "mvn");
      if (Files.isExecutable(mvn)) {
        return mvn.toRealPath().resolve("../..").normalize();
      }
    }
    return null;
  }

  private List<ArtifactResult> resolve(
      MavenRuntime runtime,
      Context maven,
      Artifact artifact,
      List<String> libraries,
      List<String> excluded)
      throws RepositoryException {
    DefaultRepositorySystemSession session = session(maven).setOffline(runtime.isOffline());
    if (!artifact.getExtension().equals("jar")) {
      return List.of(
          maven
              .repositorySystem()
              .resolveArtifact(
                  session, new ArtifactRequest(artifact, runtime.repositories(maven), null)));
    }
    List<Exclusion> exclusions =
        excluded.stream()
            .map(name -> name.split(":"))
            .map(name -> new Exclusion(name[0], name[1], "*", "*"))
            .toList();
    CollectRequest graph =
        new CollectRequest(
            Stream.concat(Stream.of(artifact), libraries.stream().map(DefaultArtifact::new))
                .map(jar -> new Dependency(jar, "runtime", false, exclusions))
                .toList(),
            null,
            runtime.repositories(maven));
    return maven
        .repositorySystem()
        .resolveDependencies(session, new DependencyRequest(graph, null))
        .getArtifactResults();
  }

  private DefaultRepositorySystemSession session(Context maven) {
    return new DefaultRepositorySystemSession(maven.repositorySystemSession())
        .setIgnoreArtifactDescriptorRepositories(true)
        .setChecksumPolicy("fail")
        // By default, a missing POM means "no dependencies", and a failure is remembered for a day.
        .setArtifactDescriptorPolicy(new SimpleArtifactDescriptorPolicy(false, false))
        .setResolutionErrorPolicy(new SimpleResolutionErrorPolicy(false, false))
        .setConfigProperty("aether.connector.requestTimeout", 60_000)
        .setConfigProperty("aether.dependencyCollector.impl", "bf") // gets POMs in parallel
        .setTransferListener(new Progress());
  }

  /**
   * Verifies a file in the local repository. The resolver checks only what it downloads, and Maven
   * keeps a file whose checksum is wrong.
   */
  private static void checkLocalCopy(Path file) throws IOException {
    Path checksum = Path.of(file + ".sha1");
    if (Files.exists(checksum)
        && !Files.readString(checksum)
            .toLowerCase(Locale.ROOT)
            .contains(Checksums.of(file, "SHA-1"))) {
      throw new ConnectFailure(
          file + " does not match its checksum", "Delete the file, and run the command again.");
    }
  }

  private final class Progress extends AbstractTransferListener {
    private long bytes;
    private long shownAt = System.nanoTime();

    @Override
    public synchronized void transferProgressed(TransferEvent event) {
      bytes += event.getDataLength();
      if (System.nanoTime() - shownAt > PROGRESS_NANOS) {
        shownAt = System.nanoTime();
        progress.accept(
            String.format(
                Locale.ROOT,
                "  %5.1f MB so far, at %s",
                bytes / 1e6,
                Path.of(event.getResource().getResourceName()).getFileName()));
      }
    }
  }
}
