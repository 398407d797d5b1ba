package io.flotilla.broker.config.read;

/** How a value is written, with the number DescribeConfigs gives it (Kafka's {@code ConfigResponse.ConfigType}). */
public enum ValueType {
    BOOLEAN(1, "boolean"),
    STRING(2, "string"),
    INT(3, "int"),
    SHORT(4, "short"),
    LONG(5, "long"),
    DOUBLE(6, "double"),
    LIST(7, "list"),
    CLASS(8, "class"),
    PASSWORD(9, "password");

    private final byte code;
    private final String label;

    ValueType(int code, String label) {
        this.code = (byte) code;
        this.label = label;
    }

    public byte code() {
        return code;
    }

    /** The word the documentation uses. */
    public String label() {
        return label;
    }
}
