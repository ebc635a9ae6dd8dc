// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import io.jangada.backup.destination.Destination;
import io.jangada.backup.destination.s3.S3Address;
import io.jangada.backup.destination.s3.S3Destination;
import io.jangada.backup.destination.s3.S3Encryption;
import io.jangada.backup.destination.s3.S3Settings;
import io.jangada.cli.log.Logging;
import io.jangada.harness.LoggedProcess;
import io.jangada.harness.Polling;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Gives the AWS SDK the tests' credentials, and keeps it from this machine's profiles and instance metadata. */
final class TestAws implements BeforeEachCallback, AfterEachCallback {
    static final String KEY = "writer";
    static final String SECRET = "secret-of-the-tests";

    private static final Map<String, String> PROPERTIES = Map.of("aws.accessKeyId", KEY,
            "aws.secretAccessKey", SECRET,
            "aws.region", "us-east-1", "aws.disableEc2Metadata", "true", "aws.configFile",
            "/dev/null",
            "aws.sharedCredentialsFile", "/dev/null");

    @Override
    public void beforeEach(ExtensionContext ignored) {
        Logging.configure("error", "console"); // As in the program. The HTTP client would otherwise format each byte for its log.
        PROPERTIES.forEach(System::setProperty);
    }

    @Override
    public void afterEach(ExtensionContext ignored) {
        PROPERTIES.keySet().forEach(System::clearProperty);
    }

    /** The same for a process, which reaches all services at {@code endpoint}. */
    static LoggedProcess process(Path log, String endpoint) {
        LoggedProcess process = new LoggedProcess(log);
        process.environment().keySet().removeIf(name -> name.matches("(?i)AWS_.*|.*_PROXY"));
        process.environment()
                .putAll(Map.of("AWS_ENDPOINT_URL", endpoint, "AWS_REGION", "us-east-1",
                        "AWS_ACCESS_KEY_ID", KEY,
                        "AWS_SECRET_ACCESS_KEY", SECRET, "AWS_EC2_METADATA_DISABLED", "true",
                        "AWS_CONFIG_FILE", "/dev/null",
                        "AWS_SHARED_CREDENTIALS_FILE", "/dev/null", "JANGADA_JAVA_OPTS",
                        LoggedProcess.JAVA_OPTIONS + " -Xmx256m"));
        return process;
    }

    static Destination open(String url, String endpoint, Map<String, String> variables) {
        return new S3Destination(S3Address.parse(url),
                new S3Settings(endpoint, "", "", "", variables, Polling.PATIENCE),
                S3Encryption.BUCKET_DEFAULT, _ -> {});
    }
}
