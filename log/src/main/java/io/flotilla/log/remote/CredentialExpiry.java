package io.flotilla.log.remote;

import java.time.Instant;

/**
 * The end of a store's credential that nothing renews, such as an Azure SAS.
 *
 * @param credential its name for messages, without a secret
 */
public record CredentialExpiry(String credential, Instant time) {}
