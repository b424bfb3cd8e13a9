package io.millrace.testkit;

import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/** Implements {@link EmbeddedMillrace}, with the part of the API that JUnit 5 and 6 share. */
final class ClusterExtension implements ParameterResolver, AfterEachCallback, AfterAllCallback {
  private static final String SPRING =
      "org.springframework.test.context.junit.jupiter.SpringExtension";

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == MillraceCluster.class
        && !(isSpringTest(context) && SpringClusters.resolves(parameter, context));
  }

  @Override
  public MillraceCluster resolveParameter(ParameterContext parameter, ExtensionContext context) {
    for (ExtensionContext owner = context; owner != null; owner = owner.getParent().orElse(null)) {
      var annotation = AnnotationSupport.findAnnotation(owner.getElement(), EmbeddedMillrace.class);
      if (annotation.isPresent()) {
        return owner.getTestMethod().isEmpty() && isSpringTest(context)
            ? SpringClusters.of(context)
            : clusterOf(owner, annotation.get());
      }
    }
    throw new ParameterResolutionException("put @EmbeddedMillrace on the test or its class");
  }

  private synchronized MillraceCluster clusterOf(
      ExtensionContext owner, EmbeddedMillrace annotation) {
    MillraceCluster cluster = store(owner).get(owner.getUniqueId(), MillraceCluster.class);
    if (cluster == null) {
      cluster = MillraceClusterBuilder.of(annotation, UnaryOperator.identity()).start();
      store(owner).put(owner.getUniqueId(), cluster);
    }
    return cluster;
  }

  @Override
  public void afterEach(ExtensionContext context) {
    close(context);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    close(context);
  }

  private static void close(ExtensionContext owner) {
    MillraceCluster cluster = store(owner).remove(owner.getUniqueId(), MillraceCluster.class);
    if (cluster != null) {
      cluster.close();
    }
  }

  private static ExtensionContext.Store store(ExtensionContext owner) {
    return owner.getStore(ExtensionContext.Namespace.create(ClusterExtension.class));
  }

  /** By name, because Spring may be absent. */
  static boolean isSpringTest(ExtensionContext context) {
    return AnnotationSupport.findRepeatableAnnotations(context.getTestClass(), ExtendWith.class)
            .stream()
            .flatMap(annotation -> Stream.of(annotation.value()))
            .anyMatch(extension -> extension.getName().equals(SPRING))
        || context.getParent().filter(ClusterExtension::isSpringTest).isPresent();
  }
}
