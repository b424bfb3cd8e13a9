package io.millrace.connect;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/**
 * Checks the class loader boundary of {@link RuntimeLoader}. A violation would compile, and fail
 * only in a running worker.
 */
@AnalyzeClasses(
    packages = "io.millrace.connect",
    importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
  @ArchTest
  static final ArchRule onlyHostedClassesUseKafka =
      noClasses()
          .that()
          .resideOutsideOfPackage("..hosted..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("org.apache.kafka..", "jakarta..", "io.debezium..", "..hosted..");

  @ArchTest
  static final ArchRule packagesHaveNoCycles =
      slices().matching("io.millrace.connect.(*)").should().beFreeOfCycles();
}
