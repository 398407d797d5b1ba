package io.flotilla.broker.security.acl;

import static io.flotilla.broker.security.acl.Operation.ALTER;
import static io.flotilla.broker.security.acl.Operation.ALTER_CONFIGS;
import static io.flotilla.broker.security.acl.Operation.CLUSTER_ACTION;
import static io.flotilla.broker.security.acl.Operation.CREATE;
import static io.flotilla.broker.security.acl.Operation.CREATE_TOKENS;
import static io.flotilla.broker.security.acl.Operation.DELETE;
import static io.flotilla.broker.security.acl.Operation.DESCRIBE;
import static io.flotilla.broker.security.acl.Operation.DESCRIBE_CONFIGS;
import static io.flotilla.broker.security.acl.Operation.DESCRIBE_TOKENS;
import static io.flotilla.broker.security.acl.Operation.IDEMPOTENT_WRITE;
import static io.flotilla.broker.security.acl.Operation.READ;
import static io.flotilla.broker.security.acl.Operation.TWO_PHASE_COMMIT;
import static io.flotilla.broker.security.acl.Operation.WRITE;

import io.flotilla.wire.frame.ErrorCode;
import java.util.List;

/** The kinds of resources that ACLs protect. */
public enum ResourceType {
    TOPIC(2),
    GROUP(3),
    CLUSTER(4),
    TRANSACTIONAL_ID(5),
    DELEGATION_TOKEN(6),
    USER(7);

    /** The name of the one resource of type {@link #CLUSTER}. */
    public static final String CLUSTER_NAME = "kafka-cluster";

    private final byte code;

    ResourceType(int code) {
        this.code = (byte) code;
    }

    /** The number in Kafka's protocol. */
    public byte code() {
        return code;
    }

    /**
     * Returns the type with this number.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static ResourceType of(byte code) {
        for (ResourceType type : values()) {
            if (type.code == code) {
                return type;
            }
        }
        throw new IllegalArgumentException(
                "Invalid resource type " + code + ": an ACL needs one from 2 (TOPIC) to 7 (USER)");
    }

    /** The error for a client that lacks a right on such a resource. */
    public ErrorCode denial() {
        return switch (this) {
            case TOPIC -> ErrorCode.TOPIC_AUTHORIZATION_FAILED;
            case GROUP -> ErrorCode.GROUP_AUTHORIZATION_FAILED;
            case TRANSACTIONAL_ID -> ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
            case CLUSTER, DELEGATION_TOKEN, USER -> ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
        };
    }

    /** The operations that apply to such a resource. */
    public List<Operation> operations() {
        return switch (this) {
            case TOPIC -> List.of(READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
            case GROUP -> List.of(READ, DELETE, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
            case CLUSTER ->
                List.of(CREATE, ALTER, DESCRIBE, CLUSTER_ACTION, DESCRIBE_CONFIGS, ALTER_CONFIGS, IDEMPOTENT_WRITE);
            case TRANSACTIONAL_ID -> List.of(WRITE, DESCRIBE, TWO_PHASE_COMMIT);
            case DELEGATION_TOKEN -> List.of(DESCRIBE);
            case USER -> List.of(CREATE_TOKENS, DESCRIBE_TOKENS);
        };
    }
}
