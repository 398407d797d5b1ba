package kafka.utils;

/** The Scala object that {@code kafka.utils.TestUtils} touches as it loads. Kafka's only registered an MBean. */
public final class Log4jControllerRegistration$ {
    public static final Log4jControllerRegistration$ MODULE$ = new Log4jControllerRegistration$();

    private Log4jControllerRegistration$() {}
}
