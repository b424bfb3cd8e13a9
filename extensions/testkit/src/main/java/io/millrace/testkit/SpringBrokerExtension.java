package io.millrace.testkit;

import java.util.function.UnaryOperator;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;
import org.springframework.kafka.test.EmbeddedKafkaBroker;

/** Implements {@link EmbeddedKafka} for tests without an application context. */
final class SpringBrokerExtension
    implements BeforeAllCallback, ParameterResolver, AfterAllCallback {

  /** The test may only read the system properties, so the broker cannot wait for a parameter. */
  @Override
  public void beforeAll(ExtensionContext context) {
    if (!ClusterExtension.isSpringTest(context)) {
      brokerOf(context);
    }
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == EmbeddedKafkaBroker.class
        && !ClusterExtension.isSpringTest(context);
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return brokerOf(context);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    SpringBroker broker = store(context).remove(context.getUniqueId(), SpringBroker.class);
    if (broker != null) {
      broker.destroy();
    }
  }

  private static SpringBroker brokerOf(ExtensionContext context) {
    var annotation = AnnotationSupport.findAnnotation(context.getElement(), EmbeddedKafka.class);
    if (annotation.isEmpty()) {
      return brokerOf(context.getParent().orElseThrow());
    }
    SpringBroker broker = store(context).get(context.getUniqueId(), SpringBroker.class);
    if (broker == null) {
      broker = new SpringBroker(annotation.get(), UnaryOperator.identity());
      store(context).put(context.getUniqueId(), broker);
    }
    return broker;
  }

  private static ExtensionContext.Store store(ExtensionContext context) {
    return context.getStore(ExtensionContext.Namespace.create(SpringBrokerExtension.class));
  }
}
