// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.destination.s3;

import io.jangada.toolclient.output.GoText;
import java.nio.file.Files;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.SystemPropertyCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.profiles.ProfileFileLocation;
import software.amazon.awssdk.profiles.ProfileFileSupplier;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.utils.SystemSetting;

/**
 * The one source of a command's credentials. The SDK's default chain would try the next source after a failure, and so sign as the host
 * when a pod's role fails.
 *
 * @param name for messages
 * @param providers makes a provider that has cached nothing
 */
record CredentialSource(String name, Supplier<AwsCredentialsProvider> providers) {
    private static final String INSTANCE = "the instance role";
    private static final String PROFILE = "the profile ";
    private static final Pattern PROFILE_PROPERTY = Pattern.compile(
            "aws_(access_key_id|secret_access_key|session_token)|role_arn|web_identity_token_file"
                    + "|credential_process|login_session|sso_.*");

    /** The first source that is configured, even in part. The order is the SDK's. */
    static CredentialSource configured() {
        return keys()
                .or(() -> ifSet(SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE,
                        WebIdentityTokenFileCredentialsProvider::create))
                .or(CredentialSource::profile)
                .or(() -> ifSet(SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI,
                        ContainerCredentialsProvider::create))
                .or(() -> ifSet(SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_FULL_URI,
                        ContainerCredentialsProvider::create))
                .orElseGet(() -> new CredentialSource(INSTANCE,
                        InstanceProfileCredentialsProvider::create));
    }

    private static Optional<CredentialSource> keys() {
        Supplier<AwsCredentialsProvider> keys = System
                .getProperty(SdkSystemSetting.AWS_ACCESS_KEY_ID.property()) == null
                        ? EnvironmentVariableCredentialsProvider::create
                        : SystemPropertyCredentialsProvider::create;
        return ifSet(SdkSystemSetting.AWS_ACCESS_KEY_ID, keys)
                .or(() -> ifSet(SdkSystemSetting.AWS_SECRET_ACCESS_KEY, keys));
    }

    private static Optional<CredentialSource> ifSet(SystemSetting setting,
            Supplier<AwsCredentialsProvider> providers) {
        return setting.getStringValue().filter(value -> !value.isBlank())
                .map(_ -> new CredentialSource(setting.environmentVariable(), providers));
    }

    /* A profile that only sets a region is no source. A mistyped profile is a source that fails. */
    private static Optional<CredentialSource> profile() {
        String name = AwsProfile.name();
        boolean isSource = AwsProfile.active()
                .map(profile -> profile.properties().keySet().stream()
                        .anyMatch(PROFILE_PROPERTY.asMatchPredicate()))
                .orElse(!name.equals("default"));
        if (!isSource) {
            return unreadableProfileFile();
        }
        // This supplier reads a changed file again.
        return Optional.of(new CredentialSource(PROFILE + GoText.quoted(name),
                () -> ProfileCredentialsProvider.builder().profileName(name)
                        .profileFile(ProfileFileSupplier.defaultSupplier()).build()));
    }

    /* The SDK takes such a file for an empty one. */
    private static Optional<CredentialSource> unreadableProfileFile() {
        return Stream
                .of(ProfileFileLocation.credentialsFilePath(),
                        ProfileFileLocation.configurationFilePath())
                .filter(file -> Files.isDirectory(file)
                        || (Files.exists(file) && !Files.isReadable(file)))
                .findFirst().map(file -> new CredentialSource(file.toString(), () -> {
                    throw SdkClientException.create("the path is not a readable file");
                }));
    }

    /** Whether this source assumes a role: a web identity, or a profile with {@code role_arn}. */
    boolean usesSts() {
        return name.equals(SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE.environmentVariable())
                || (name.startsWith(PROFILE) && AwsProfile.setting("role_arn").isPresent());
    }

    /** A warning if this source is the host's, although a setting suggests that the operator meant another one. */
    Optional<String> warning() {
        if (!name.equals(INSTANCE) && !name.startsWith("AWS_CONTAINER_")) {
            return Optional.empty();
        }
        return Stream
                .<SystemSetting>of(ProfileFileSystemSetting.AWS_PROFILE,
                        SdkSystemSetting.AWS_ROLE_ARN,
                        ProfileFileSystemSetting.AWS_SHARED_CREDENTIALS_FILE)
                .filter(setting -> setting.getStringValue().filter(value -> !value.isBlank())
                        .isPresent())
                .filter(setting -> !"default".equals(setting.getStringValueOrThrow()))
                .findFirst().map(setting -> setting.environmentVariable()
                        + " is set, but provides no credentials; using " + name);
    }

    /** Names this source and the reason. The result has no cause, because the SDK's messages may quote secrets. */
    SdkClientException failure(RuntimeException failed) {
        String message = name + " provided no credentials: " + CredentialErrors.reason(failed);
        return SdkClientException.create(name.equals(INSTANCE)
                ? "found no credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE; "
                        + message
                : message);
    }
}
