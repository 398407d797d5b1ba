package io.flotilla.broker.security.audit;

/**
 * An administrative change, as a handler reports it to the audit log.
 *
 * @param resourceType in upper case, such as {@code TOPIC}, {@code USER} or {@code BROKER}
 * @param resource its name
 * @param detail what the request asked for, or empty; never a secret
 * @param errorCode the outcome in the response
 */
public record Change(String resourceType, String resource, String detail, short errorCode) {}
