package io.millrace.testkit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Takes the place of Spring's annotation of this name, so a test needs only another import. It
 * provides an {@code EmbeddedKafkaBroker}, and needs spring-kafka-test 3.1 or later. In a Spring
 * test, the texts can have placeholders, and the {@link MillraceCluster} is a bean too.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ExtendWith(SpringBrokerExtension.class)
public @interface EmbeddedKafka {

  /** The same as {@link #count}. */
  int value() default 1;

  /** The number of nodes. */
  int count() default 1;

  /** A port for each node; 0 chooses a free one. */
  int[] ports() default {0};

  /** Topics that exist from the start. */
  String[] topics() default {};

  /** The number of partitions of these topics, and of those that are created automatically. */
  int partitions() default 2;

  /** Settings of all nodes, as lines of a properties file. */
  String[] brokerProperties() default {};

  /** A resource with more settings, which {@link #brokerProperties} override. */
  String brokerPropertiesLocation() default "";

  /** A system property that gets the addresses, besides {@code spring.embedded.kafka.brokers}. */
  String bootstrapServersProperty() default "spring.kafka.bootstrap-servers";

  /** How many seconds adding topics may take. */
  int adminTimeout() default 10;

  /** Has no effect. */
  boolean controlledShutdown() default false;

  /** Has no effect. */
  boolean kraft() default true;

  /** Has no effect. */
  int zookeeperPort() default 0;

  /** Has no effect. */
  int zkConnectionTimeout() default 0;

  /** Has no effect. */
  int zkSessionTimeout() default 0;
}
