package io.flotilla.broker.api.security;

/** What clients may do, in the bits that tell it (KIP-430): as there is no authorization, everything that can be allowed. */
public final class AllowedOperations {
    private static final int READ = 1 << 3;
    private static final int WRITE = 1 << 4;
    private static final int CREATE = 1 << 5;
    private static final int DELETE = 1 << 6;
    private static final int ALTER = 1 << 7;
    private static final int DESCRIBE = 1 << 8;
    private static final int CLUSTER_ACTION = 1 << 9;
    private static final int CONFIGURE = 1 << 10 | 1 << 11; // describe and alter configuration
    private static final int IDEMPOTENT_WRITE = 1 << 12;

    public static final int ON_GROUP = READ | DELETE | DESCRIBE | CONFIGURE;
    public static final int ON_TOPIC = READ | WRITE | CREATE | DELETE | ALTER | DESCRIBE | CONFIGURE;
    public static final int ON_CLUSTER = CREATE | ALTER | DESCRIBE | CLUSTER_ACTION | CONFIGURE | IDEMPOTENT_WRITE;

    private AllowedOperations() {}
}
