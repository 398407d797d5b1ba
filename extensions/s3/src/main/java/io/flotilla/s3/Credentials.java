package io.flotilla.s3;

import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.ObjectStoreException.Kind;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.SystemPropertyCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.profiles.ProfileProperty;

/**
 * Finds credentials in the SDK's order, but stops at the first service that is configured. The SDK's own chain goes on when that
 * service is away, and then keeps the next identity, such as the node's role instead of the pod's.
 */
final class Credentials {
    private Credentials() {}

    /**
     * Asks no service, so it does not block. The caller closes the result.
     *
     * @throws ObjectStoreException if there are neither keys nor a service that could give some later
     */
    static AwsCredentialsProviderChain find() throws ObjectStoreException {
        AwsCredentialsProviderChain.Builder chain = AwsCredentialsProviderChain.builder()
                .addCredentialsProvider(SystemPropertyCredentialsProvider.create())
                .addCredentialsProvider(EnvironmentVariableCredentialsProvider.create());
        if (isSet(SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE) && isSet(SdkSystemSetting.AWS_ROLE_ARN)) {
            return chain.addCredentialsProvider(WebIdentityTokenFileCredentialsProvider.create())
                    .build();
        }
        chain.addCredentialsProvider(ProfileCredentialsProvider.create());
        if (profileNamesAService()) {
            return chain.build();
        } else if (isSet(SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI)
                || isSet(SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_FULL_URI)) {
            return chain.addCredentialsProvider(ContainerCredentialsProvider.create())
                    .build();
        } else if (mayAskInstanceMetadata()) {
            return chain.addCredentialsProvider(InstanceProfileCredentialsProvider.create())
                    .build();
        }
        return requireKeys(chain.build());
    }

    /** Whether EC2's metadata service is allowed. Nothing tells one that is away from one that does not exist. */
    static boolean mayAskInstanceMetadata() {
        return !Boolean.parseBoolean(
                SdkSystemSetting.AWS_EC2_METADATA_DISABLED.getStringValue().orElse("false"));
    }

    private static AwsCredentialsProviderChain requireKeys(AwsCredentialsProviderChain chain)
            throws ObjectStoreException {
        try {
            chain.resolveCredentials();
            return chain;
        } catch (SdkException e) {
            chain.close();
            throw new ObjectStoreException(
                    Kind.REFUSED,
                    "No credentials found; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or give this broker a"
                            + " profile or a role. " + e.getMessage(),
                    e);
        }
    }

    private static boolean profileNamesAService() {
        try {
            return ProfileFile.defaultProfileFile()
                    .profile(ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow())
                    .filter(profile -> Stream.of(ProfileProperty.ROLE_ARN, ProfileProperty.CREDENTIAL_PROCESS)
                            .anyMatch(profile.properties()::containsKey))
                    .isPresent();
        } catch (RuntimeException unreadable) {
            // The profile's provider reports it, if no keys come before it.
            return false;
        }
    }

    private static boolean isSet(SdkSystemSetting setting) {
        return setting.getStringValue().filter(value -> !value.isBlank()).isPresent();
    }
}
