package io.flotilla.broker.api.admin;

import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.properties.GroupKeys;
import io.flotilla.broker.config.properties.RemoteStorageProperties;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.ValueType;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.frame.ErrorCode;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Authorization and auditing for the APIs that describe and alter configurations. */
@NullMarked
final class ConfigAccess {
    private ConfigAccess() {}

    /** Checks a right on a configuration resource. All but topics and groups belong to the cluster. */
    static ErrorCode check(Permissions permissions, Operation operation, byte configType, String name) {
        ResourceType type =
                switch (configType) {
                    case ConfigResource.TOPIC -> ResourceType.TOPIC;
                    case ConfigResource.GROUP -> ResourceType.GROUP;
                    default -> ResourceType.CLUSTER;
                };
        String resource = type == ResourceType.CLUSTER ? ResourceType.CLUSTER_NAME : name;
        return permissions.check(operation, type, resource) ? ErrorCode.NONE : type.denial();
    }

    /** Returns the audit record of altered settings. */
    static Change change(ConfigResource resource, List<String> settings, short errorCode) {
        String type =
                switch (resource.type()) {
                    case ConfigResource.TOPIC -> "TOPIC";
                    case ConfigResource.GROUP -> "GROUP";
                    case ConfigResource.BROKER -> "BROKER";
                    case ConfigResource.BROKER_LOGGER -> "BROKER_LOGGER";
                    default -> "UNKNOWN";
                };
        return new Change(type, resource.name(), String.join(", ", settings), errorCode);
    }

    /** Returns {@code name=value} for the audit log. Hides the value unless the setting is known and no secret. */
    static String setting(byte configType, String name, @Nullable String value) {
        Property<?> broker =
                configType == ConfigResource.BROKER ? BrokerProperties.all().get(name) : null;
        boolean harmless = configType == ConfigResource.BROKER_LOGGER
                || (configType == ConfigResource.TOPIC && TopicProperties.all().containsKey(name))
                || (configType == ConfigResource.GROUP && GroupKeys.all().containsKey(name))
                || (broker != null
                        && broker.type() != ValueType.PASSWORD
                        && !RemoteStorageProperties.mayHoldCredentials(name));
        return value == null ? name : name + "=" + (harmless ? value : "[hidden]");
    }
}
