package io.flotilla.itests.differential.groups;

/** How a request names its sender. */
record Identity(String memberId, String instanceId, int epoch) {
    /** An administrator, or a consumer that assigns its partitions itself. */
    static final Identity NONE = new Identity("", null, -1);

    /** Returns the instance id if a request of this version has the field. */
    String instanceId(int version, int since) {
        return version >= since ? instanceId : null;
    }
}
