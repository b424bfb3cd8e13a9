package io.millrace.tools.connect;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Layout;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import io.millrace.connect.worker.KnownSecrets;
import io.millrace.tools.logging.LogSettings;
import java.util.List;
import org.slf4j.LoggerFactory;

/**
 * The worker's log layout. It is that of a node, but hides passwords, because plugins log their
 * settings.
 */
final class WorkerLog extends LayoutBase<ILoggingEvent> {
  /**
   * Warnings to suppress. Connect logs them at each normal start, and at each check of a connector
   * whose plugin is missing.
   */
  private static final List<String> NOISE =
      List.of("Catching up to assignment's config offset", "Unable to retrieve connector type");

  private final Layout<ILoggingEvent> plain;
  private final KnownSecrets secrets;

  private WorkerLog(Layout<ILoggingEvent> plain, KnownSecrets secrets) {
    this.plain = plain;
    this.secrets = secrets;
  }

  /** Must run before the first logger is created. The level is that of Connect and its plugins. */
  static void install(LogSettings settings, KnownSecrets secrets) {
    LogSettings.node("INFO", settings.file()).apply();
    Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    root.setLevel(Level.toLevel(settings.level()));
    // Below WARN, these loggers record every request of the worker's own checks, or even its
    // content.
    for (String noisy :
        List.of("org.eclipse.jetty", "org.apache.http", "org.apache.kafka.connect.runtime.rest")) {
      root.getLoggerContext().getLogger(noisy).setLevel(Level.WARN);
    }
    root.iteratorForAppenders()
        .forEachRemaining(
            appender -> {
              if (appender instanceof OutputStreamAppender<ILoggingEvent> output
                  && output.getEncoder() instanceof LayoutWrappingEncoder<ILoggingEvent> encoder) {
                LayoutWrappingEncoder<ILoggingEvent> hiding = new LayoutWrappingEncoder<>();
                hiding.setLayout(new WorkerLog(encoder.getLayout(), secrets));
                output.setEncoder(hiding);
              }
            });
  }

  @Override
  public String doLayout(ILoggingEvent event) {
    String line = plain.doLayout(event);
    return NOISE.stream().anyMatch(line::contains) ? "" : secrets.hide(line);
  }
}
