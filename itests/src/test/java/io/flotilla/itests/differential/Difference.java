package io.flotilla.itests.differential;

import io.flotilla.itests.differential.client.Exchange;

/**
 * One field in which the answers to a request differ.
 *
 * @param exchange Kafka's side of it
 * @param path such as {@code topics[~a].errorCode}, or {@code response} for the answer as a whole
 * @param kafka the value as JSON, or {@code absent}; error codes by name
 * @param error the error code beside the field or above it, which both brokers gave
 */
record Difference(Exchange exchange, String path, String kafka, String flotilla, String error) {
    /** The path without the keys of its elements. */
    String field() {
        return path.replaceAll("\\[[^\\]]*]", "");
    }

    boolean isErrorCode() {
        return path.endsWith("rrorCode") || path.equals("response");
    }

    boolean isMessage() {
        return path.endsWith("rrorMessage");
    }

    /** Equal for differences that probably have one cause. */
    String signature() {
        String where = exchange.api().name + (exchange.conditions().isEmpty() ? "" : " " + exchange.conditions()) + " "
                + (path.contains("onfigs[") ? path.replaceFirst("\\[[^\\]]*]", "") : field());
        return isErrorCode()
                ? where + ": " + kafka + ", not " + flotilla
                : where + " with " + error + ": " + shape(kafka) + ", not " + shape(flotilla);
    }

    private static String shape(String value) {
        return value.matches("null|absent|true|false|\"\"|\\[]|-1|0") ? value : "a value";
    }

    @Override
    public String toString() {
        return "%s%n    Kafka:    %s%n    Flotilla: %s".formatted(path, kafka, flotilla);
    }
}
