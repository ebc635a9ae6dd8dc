// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.destination.s3;

import com.google.common.base.Strings;
import com.google.common.base.Throwables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.exception.SdkServiceException;

/** Says why a source gave no credentials, without the secrets and class names in the SDK's messages. */
final class CredentialErrors {
    private static final Pattern EXIT_CODE = Pattern.compile("non-zero exit value \\((-?\\d+)\\)");

    private CredentialErrors() {}

    static String reason(RuntimeException failure) {
        if (failure instanceof AwsServiceException) {
            return withoutToken(S3Errors.reason(failure));
        }
        Throwable cause = Throwables.getRootCause(failure);
        String text = Strings.nullToEmpty(cause.getMessage());
        if (cause instanceof SdkServiceException refused) {
            return "the server returned HTTP " + refused.statusCode();
        }
        if (cause instanceof ClassNotFoundException) {
            return "profiles of \"aws login\" and \"aws sso login\" are not supported; use credential_process or access keys";
        }
        // The SDK shades its parser, whose messages quote the input.
        if (cause.getClass().getName().contains(".jackson.")) {
            return "the credentials are not valid JSON";
        }
        if (text.contains("header value")) {
            return "the authorization token contains a line break; remove it";
        }
        Matcher exit = EXIT_CODE.matcher(text);
        if (exit.find()) {
            return "credential_process exited with code " + exit.group(1)
                    + "; run it yourself to see its output";
        }
        return S3Errors.reason(failure).replaceAll("(://)(?:\\S*@)?([^/?\\s]+)[^\\s)]*", "$1$2");
    }

    /* STS may quote a token that it rejects. */
    private static String withoutToken(String text) {
        return SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE.getStringValue()
                .or(() -> AwsProfile.active()
                        .flatMap(profile -> profile.property("web_identity_token_file")))
                .flatMap(CredentialErrors::token).map(token -> text.replace(token, "***"))
                .orElse(text);
    }

    private static Optional<String> token(String file) {
        try {
            return Optional.of(Files.readString(Path.of(file.strip())).strip())
                    .filter(token -> !token.isEmpty());
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
