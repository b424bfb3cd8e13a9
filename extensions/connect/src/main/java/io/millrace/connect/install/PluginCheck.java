package io.millrace.connect.install;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Loads a plugin as a worker would. */
public interface PluginCheck {
  /**
   * Returns the classes of the plugin's connectors, or if it has none, of its converters,
   * transformations and the like. Adds service files to a plugin that is too old to have them.
   *
   * @throws io.millrace.connect.ConnectFailure if it does not load
   */
  List<String> load(Path plugin) throws IOException;
}
