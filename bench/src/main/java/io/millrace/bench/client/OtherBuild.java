package io.millrace.bench.client;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Loads the client of another build of Millrace, which shares only {@link Library} with ours. */
public final class OtherBuild extends URLClassLoader {

  private OtherBuild(List<URL> classPath) {
    super(classPath.toArray(URL[]::new), getPlatformClassLoader());
  }

  /**
   * @param lib a directory with the jars of the other build
   */
  public static Library client(Path lib) throws IOException, ReflectiveOperationException {
    List<URL> classPath = new ArrayList<>();
    classPath.add(MillraceLibrary.class.getProtectionDomain().getCodeSource().getLocation());
    // Without Logback, which would print every debug line.
    try (var jars = Files.newDirectoryStream(lib, jar -> !jar.toString().contains("logback-"))) {
      for (Path jar : jars) {
        classPath.add(jar.toUri().toURL());
      }
    }
    return new OtherBuild(classPath)
        .loadClass(MillraceLibrary.class.getName())
        .asSubclass(Library.class)
        .getConstructor()
        .newInstance();
  }

  @Override
  protected Class<?> findClass(String name) throws ClassNotFoundException {
    return name.startsWith(Library.class.getName()) ? Class.forName(name) : super.findClass(name);
  }
}
