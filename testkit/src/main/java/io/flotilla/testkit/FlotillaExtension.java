package io.flotilla.testkit;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.ModifierSupport;

/** Carries out {@link EmbeddedFlotilla}. JUnit closes each cluster with the context that started it. Stateless. */
final class FlotillaExtension implements BeforeAllCallback, BeforeEachCallback, ParameterResolver {
    private static final ExtensionContext.Namespace NAMESPACE =
            ExtensionContext.Namespace.create(FlotillaExtension.class);

    @Override
    public void beforeAll(ExtensionContext context) throws IllegalAccessException {
        inject(context, context.getRequiredTestClass(), null);
    }

    @Override
    public void beforeEach(ExtensionContext context) throws IllegalAccessException {
        for (Object instance : context.getRequiredTestInstances().getAllInstances()) {
            inject(context, instance.getClass(), instance);
        }
    }

    /** @param instance null to fill the static fields */
    private static void inject(ExtensionContext context, Class<?> type, @Nullable Object instance)
            throws IllegalAccessException {
        Predicate<Field> inScope = instance == null ? ModifierSupport::isStatic : ModifierSupport::isNotStatic;
        for (Field field : AnnotationSupport.findAnnotatedFields(type, EmbeddedFlotilla.class, inScope)) {
            if (field.getType() != FlotillaCluster.class || Modifier.isFinal(field.getModifiers())) {
                throw new ExtensionConfigurationException(
                        "@EmbeddedFlotilla needs a field of type FlotillaCluster that is not final: " + field);
            }
            field.setAccessible(true);
            field.set(
                    instance,
                    start(
                            context,
                            AnnotationSupport.findAnnotation(field, EmbeddedFlotilla.class)
                                    .orElseThrow()));
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.isAnnotated(EmbeddedFlotilla.class);
    }

    @Override
    public FlotillaCluster resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return start(context, parameter.findAnnotation(EmbeddedFlotilla.class).orElseThrow());
    }

    private static FlotillaCluster start(ExtensionContext context, EmbeddedFlotilla wanted) {
        FlotillaCluster.Builder builder =
                FlotillaCluster.builder().brokers(wanted.brokers()).disks(wanted.disks());
        for (String topic : wanted.topics()) {
            builder.topic(topic, wanted.partitions());
        }
        for (String property : wanted.properties()) {
            String[] nameAndValue = property.split("=", 2);
            if (nameAndValue.length < 2) {
                throw new ExtensionConfigurationException("Write the property '" + property + "' as name=value");
            }
            builder.property(nameAndValue[0].strip(), nameAndValue[1].strip());
        }
        if (wanted.schemaRegistry()) {
            builder.schemaRegistry();
        }
        if (wanted.secure() || wanted.users().length > 0) {
            builder.secure(wanted.users());
        }
        FlotillaCluster cluster = builder.start();
        context.getStore(NAMESPACE).put(cluster, new Closer(cluster));
        return cluster;
    }

    @SuppressWarnings("deprecation") // JUnit closes an AutoCloseable only since 5.13.
    private record Closer(FlotillaCluster cluster) implements AutoCloseable, ExtensionContext.Store.CloseableResource {
        @Override
        public void close() {
            cluster.close();
        }
    }
}
