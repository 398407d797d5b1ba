package io.flotilla.testkit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Gives a JUnit 5 or 6 test a started {@link FlotillaCluster}, and closes it afterwards.
 *
 * <pre>
 * &#64;Test
 * void survivesAFailover(&#64;EmbeddedFlotilla(brokers = 3, topics = "orders") FlotillaCluster cluster) { ... }
 * </pre>
 *
 * <p>Each annotated parameter or field gets a cluster of its own, so tests can run in parallel. A cluster lives for one test if the
 * annotation is on an instance field, or on a parameter of a test or a {@code @BeforeEach} method. It lives for all tests of the class if
 * the annotation is on a static field, or on a parameter of a {@code @BeforeAll} method; they then share its records and faults. A field
 * must not be final.
 *
 * <p>To reuse a description, put this annotation on one of your own. For what it cannot express, use {@link FlotillaCluster#builder}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.PARAMETER, ElementType.FIELD, ElementType.ANNOTATION_TYPE})
@ExtendWith(FlotillaExtension.class)
public @interface EmbeddedFlotilla {
    /** The number of brokers, 1 to 15. It takes three to survive the loss of one. */
    int brokers() default 1;

    /** The topics that exist, and have leaders, before the test starts. */
    String[] topics() default {};

    /** The number of partitions of each of the {@link #topics}. */
    int partitions() default 1;

    /** Broker properties, each as {@code name=value}; see {@link FlotillaCluster.Builder#property(String, String)}. */
    String[] properties() default {};

    /** Where the brokers keep their data. */
    Disks disks() default Disks.MEMORY;

    /** Whether the schema registry is on; see {@link FlotillaCluster#schemaRegistryUrl}. */
    boolean schemaRegistry() default false;

    /** Whether TLS, login and ACLs are on; see {@link FlotillaCluster.Builder#secure}. */
    boolean secure() default false;

    /** Users besides the super user {@code admin}. Naming one implies {@link #secure}. */
    String[] users() default {};
}
