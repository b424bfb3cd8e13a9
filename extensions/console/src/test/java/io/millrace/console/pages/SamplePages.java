package io.millrace.console.pages;

import io.millrace.console.api.SampleCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test class a browser and three nodes. An error in the browser fails the test. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class SamplePages {
  Path directory;
  @AutoClose Browser browser;
  @AutoClose SampleCluster cluster;

  @BeforeAll
  void start(@TempDir Path temporary) {
    directory = temporary;
    browser = new Browser(directory);
    cluster = newCluster();
  }

  SampleCluster newCluster() {
    return new SampleCluster(directory);
  }

  @AfterEach
  void noConsoleErrors() {
    browser.finishTest();
  }

  Browser open(String page) {
    return browser.open(cluster.api().port(), page);
  }
}
