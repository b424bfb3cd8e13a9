package io.millrace.tools;

import io.millrace.client.Admin;
import io.millrace.config.DynamicBrokerConfigs;
import io.millrace.config.TopicConfigs;
import io.millrace.health.Check;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.metrics.Metric;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;

/**
 * Lists the client API with every type that it uses, the commands with their flags, the config keys
 * of nodes and topics, the metrics and the health checks. To record a release:
 *
 * <pre>
 * java -cp 'RELEASE/tools/target/dist/lib/*' PublicSurface.java &gt; releases/COMMIT.txt
 * </pre>
 */
final class PublicSurface {
  private static final Pattern OWN_TYPE = Pattern.compile("io\\.millrace(\\.[a-z]+)+\\.[\\w$]+");

  private final Set<String> lines = new TreeSet<>();
  private final Set<Class<?>> seen = new HashSet<>();
  private final boolean withInternal;

  private PublicSurface(boolean withInternal) {
    this.withInternal = withInternal;
  }

  public static void main(String[] args) throws Exception {
    list(false).forEach(System.out::println);
  }

  /** All that exists today. What a release offered still counts if it is marked internal later. */
  static Set<String> list() throws Exception {
    return list(true);
  }

  private static Set<String> list(boolean withInternal) throws Exception {
    PublicSurface surface = new PublicSurface(withInternal);
    Path client = Path.of(Admin.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    if (Files.isDirectory(client)) {
      surface.addClient(client);
    } else {
      try (FileSystem jar = FileSystems.newFileSystem(client)) {
        surface.addClient(jar.getPath("/"));
      }
    }
    Method commands = Main.class.getDeclaredMethod("commandLine");
    commands.setAccessible(true); // not public in 292c6e8
    surface.addCommand("millrace", (CommandLine) commands.invoke(null));
    surface.addNames();
    return surface.lines;
  }

  private void addNames() {
    NodeConfig.keys().forEach(key -> lines.add("config " + key.name()));
    DynamicBrokerConfigs.ONLY_DYNAMIC.forEach(key -> lines.add("broker config " + key.name()));
    TopicConfigs.all().forEach(config -> lines.add("topic config " + config.key().name()));
    for (Metric metric : Metric.values()) {
      lines.add("metric " + metric.name() + " " + metric.type());
      metric.labels().forEach(label -> lines.add("metric " + metric.name() + " label " + label));
    }
    for (Check check : Check.values()) {
      lines.add("check " + check.id());
    }
  }

  /** Compares names, because release 1.1.0 lacks the annotation. */
  private boolean skips(AnnotatedElement element) {
    return !withInternal
        && Arrays.stream(element.getAnnotations())
            .anyMatch(mark -> mark.annotationType().getName().equals("io.millrace.api.Internal"));
  }

  private void addClient(Path root) throws Exception {
    try (Stream<Path> files = Files.list(root.resolve("io/millrace/client"))) {
      for (String file : files.map(path -> path.getFileName().toString()).toList()) {
        if (file.endsWith(".class")) {
          addType(Class.forName("io.millrace.client." + file.replace(".class", "")));
        }
      }
    }
  }

  private void addType(Class<?> type) throws ClassNotFoundException {
    if (!Modifier.isPublic(type.getModifiers()) || skips(type) || !seen.add(type)) {
      return;
    }
    add(type, "");
    if (type.isInterface() && !type.isSealed()) {
      // A new method without a default breaks the implementations of users.
      add(
          type,
          " abstract methods: "
              + Arrays.stream(type.getMethods())
                  .filter(method -> Modifier.isAbstract(method.getModifiers()))
                  .count());
    }
    for (Class<?> parent = type.getSuperclass();
        parent != null && parent != Object.class;
        parent = parent.getSuperclass()) {
      add(type, " extends " + parent.getName());
    }
    for (Class<?> parent : type.getInterfaces()) {
      add(type, " implements " + parent.getName());
    }
    for (Constructor<?> constructor : type.getConstructors()) {
      if (!skips(constructor)) {
        add(type, parameters(constructor.getGenericParameterTypes()));
      }
    }
    for (Field field : type.getFields()) {
      if (!skips(field)) {
        add(type, "." + field.getName() + " " + field.getGenericType().getTypeName());
      }
    }
    for (Method method : type.getMethods()) {
      if (method.getDeclaringClass().getName().startsWith("io.millrace")
          && !skips(method)
          && !Set.of("equals", "hashCode", "toString").contains(method.getName())) {
        add(
            type,
            (Modifier.isStatic(method.getModifiers()) ? "." : "#")
                + method.getName()
                + parameters(method.getGenericParameterTypes())
                + " "
                + method.getGenericReturnType().getTypeName());
      }
    }
  }

  private void add(Class<?> type, String member) throws ClassNotFoundException {
    for (Matcher used = OWN_TYPE.matcher(member); used.find(); ) {
      addType(Class.forName(used.group()));
    }
    lines.add(("api " + type.getName() + member).replace("io.millrace.client.", ""));
  }

  private static String parameters(Type[] types) {
    return Arrays.stream(types).map(Type::getTypeName).collect(Collectors.joining(", ", "(", ")"));
  }

  private void addCommand(String name, CommandLine command) {
    lines.add(name);
    command.getCommandSpec().optionsMap().keySet().forEach(flag -> lines.add(name + " " + flag));
    command.getSubcommands().forEach((word, child) -> addCommand(name + " " + word, child));
  }
}
