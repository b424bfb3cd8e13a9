package io.millrace.connect.hosted;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.connect.ConnectDirectory;
import io.millrace.connect.ConnectFailure;
import io.millrace.connect.install.PluginCheck;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.kafka.connect.connector.Connector;
import org.apache.kafka.connect.runtime.isolation.ClassLoaderFactory;
import org.apache.kafka.connect.runtime.isolation.PluginSource;
import org.apache.kafka.connect.runtime.isolation.PluginType;
import org.apache.kafka.connect.runtime.isolation.PluginUtils;
import org.apache.kafka.connect.runtime.isolation.ReflectionScanner;
import org.apache.kafka.connect.sink.SinkConnector;
import org.apache.kafka.connect.source.SourceConnector;

/** Loads a plugin with Connect's own class loader. */
public final class PluginTrial implements PluginCheck {
  private static final String HINT =
      "A plugin must include the libraries that it needs, and run on Java "
          + Runtime.version().feature()
          + " with Kafka Connect "
          + ConnectDirectory.RUNTIME_VERSION
          + ".";

  @Override
  public List<String> load(Path plugin) throws IOException {
    PluginSource source =
        PluginUtils.isolatedPluginSource(
            plugin, getClass().getClassLoader(), new ClassLoaderFactory());
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    try (URLClassLoader loader = (URLClassLoader) source.loader()) {
      Thread.currentThread().setContextClassLoader(loader);
      List<String> classes = new ArrayList<>();
      for (Class<? extends Connector> type : List.of(SourceConnector.class, SinkConnector.class)) {
        for (Connector connector : ServiceLoader.load(type, loader)) {
          if (connector.getClass().getClassLoader() != loader) {
            continue; // one of our own
          }
          // These calls load more classes, which reveals missing libraries.
          connector.config();
          connector.taskClass();
          classes.add(connector.getClass().getName());
        }
      }
      return classes.isEmpty() ? scan(source) : classes;
    } catch (ServiceConfigurationError | LinkageError e) {
      throw new ConnectFailure("it does not load: " + ConnectFailure.causeOf(e), HINT);
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
  }

  /**
   * Finds plugins by scanning all classes. That takes seconds, so the result is saved as service
   * files for the worker.
   */
  private static List<String> scan(PluginSource source) throws IOException {
    Map<PluginType, List<String>> found = new TreeMap<>();
    new ReflectionScanner()
        .discoverPlugins(Set.of(source))
        .forEach(
            plugin ->
                found
                    .computeIfAbsent(plugin.type(), type -> new ArrayList<>())
                    .add(plugin.className()));
    if (found.isEmpty()) {
      throw new ConnectFailure("it has no connector, converter or transformation that loads", HINT);
    }
    if (source.type() == PluginSource.Type.CLASS_HIERARCHY) {
      throw new ConnectFailure(
          "it has classes but no jar", "If the file is a jar, give it a name that ends in .jar.");
    }
    try (ZipOutputStream jar =
        new ZipOutputStream(
            Files.newOutputStream(source.location().resolve("millrace-services.jar")))) {
      for (Map.Entry<PluginType, List<String>> type : found.entrySet()) {
        ZipEntry entry = new ZipEntry("META-INF/services/" + type.getKey().superClass().getName());
        entry.setTime(0); // keeps the checksums reproducible
        jar.putNextEntry(entry);
        jar.write(String.join("\n", type.getValue()).getBytes(UTF_8));
      }
    }
    return found.values().stream().flatMap(List::stream).distinct().toList();
  }
}
