package io.flotilla.broker.api.admin;

import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.properties.GroupKeys;
import io.flotilla.broker.config.properties.RemoteStorageProperties;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.ValueType;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.broker.telemetry.subscription.Subscription;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.ExplicitReset;
import io.flotilla.wire.text.UrlSecrets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Authorization and auditing for the APIs that describe and alter configurations. */
@NullMarked
final class ConfigAccess {
    private ConfigAccess() {}

    /** Checks a right on a configuration resource. All but topics and groups belong to the cluster. */
    static ErrorCode check(Permissions permissions, Operation operation, byte configType, String name) {
        ResourceType type = switch (configType) {
            case ConfigResource.TOPIC -> ResourceType.TOPIC;
            case ConfigResource.GROUP -> ResourceType.GROUP;
            default -> ResourceType.CLUSTER;
        };
        String resource = type == ResourceType.CLUSTER ? ResourceType.CLUSTER_NAME : name;
        return permissions.check(operation, type, resource) ? ErrorCode.NONE : type.denial();
    }

    /** Checks ALTER_CONFIGS on a resource of a request, for {@link Access#each}. */
    static <T> Access.Rule<T> mayAlter(Function<T, Byte> configType, Function<T, String> name) {
        return (permissions, resource) ->
                check(permissions, Operation.ALTER_CONFIGS, configType.apply(resource), name.apply(resource));
    }

    /** Pairs the settings that one request alters with the result for their resource. */
    static final class Audit {
        private final Map<ConfigResource, String> settings = new HashMap<>();

        /** Remembers a resource's settings, each in the form of {@link ConfigAccess#setting}. */
        void requested(byte configType, String name, Stream<String> altered) {
            settings.put(new ConfigResource(configType, name), altered.collect(Collectors.joining(", ")));
        }

        /** Returns the audit record of a requested resource. */
        Change change(byte configType, String name, short errorCode) {
            String type = switch (configType) {
                case ConfigResource.TOPIC -> "TOPIC";
                case ConfigResource.GROUP -> "GROUP";
                case ConfigResource.CLIENT_METRICS -> "CLIENT_METRICS";
                case ConfigResource.BROKER -> "BROKER";
                case ConfigResource.BROKER_LOGGER -> "BROKER_LOGGER";
                default -> "UNKNOWN";
            };
            return new Change(
                    type, name, Objects.requireNonNull(settings.get(new ConfigResource(configType, name))), errorCode);
        }
    }

    /** Returns {@code name=value} for the audit log. Hides the value unless the setting is known and no secret. */
    static String setting(byte configType, String name, @Nullable String value) {
        Property<?> broker =
                configType == ConfigResource.BROKER ? BrokerProperties.all().get(name) : null;
        boolean harmless = configType == ConfigResource.BROKER_LOGGER
                || (configType == ConfigResource.TOPIC && TopicProperties.all().containsKey(name))
                || (configType == ConfigResource.GROUP && GroupKeys.find(name) != null)
                || (configType == ConfigResource.CLIENT_METRICS && Subscription.property(name) != null)
                || (broker != null
                        && broker.type() != ValueType.PASSWORD
                        && !RemoteStorageProperties.mayHoldCredentials(name));
        return value == null || value.equals(ExplicitReset.VALUE)
                ? name
                : name + "=" + (harmless ? UrlSecrets.hide(value) : "[hidden]");
    }
}
