// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.harness.FreePorts;
import io.jangada.harness.LoggedProcess;
import io.jangada.harness.Polling;
import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.TestAuthority;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** A real S3 server on loopback, with one bucket. */
final class SeaweedFs implements AutoCloseable {
    static final String BUCKET = "backups";
    /** The access key of a user who may not write. */
    static final String READER = "reader";

    private static final String USERS = """
            {"identities": [
              {"name": "admin", "credentials": [{"accessKey": "admin", "secretKey": "%1$s"}], "actions": ["Admin"]},
              {"name": "writer", "credentials": [{"accessKey": "%2$s", "secretKey": "%1$s"}], "actions": ["Read", "List", "Write"]},
              {"name": "reader", "credentials": [{"accessKey": "%3$s", "secretKey": "%1$s"}], "actions": ["Read", "List"]}]}
            """
            .formatted(TestAws.SECRET, TestAws.KEY, READER);
    private static final List<String> PORT_FLAGS = List.of("s3.port", "s3.port.https",
            "s3.port.grpc", "master.port",
            "master.port.grpc", "volume.port", "volume.port.grpc", "filer.port", "filer.port.grpc");

    private final List<Integer> ports = FreePorts.reserve(PORT_FLAGS.size());
    private final LoggedProcess process;
    private final TestAuthority authority;
    private final S3Client admin;

    /** Starts the server, and waits until it stores files. Needs {@link TestAws}. */
    SeaweedFs(Path folder) throws IOException {
        authority = new TestAuthority(folder, "s3-ca");
        admin = S3Client.builder().endpointOverride(URI.create(url())).region(Region.US_EAST_1)
                .forcePathStyle(true)
                .httpClientBuilder(Apache5HttpClient.builder()
                        .proxyConfiguration(ProxyConfiguration.builder()
                                .useSystemPropertyValues(false).useEnvironmentVariableValues(false)
                                .build()))
                .credentialsProvider(() -> AwsBasicCredentials.create("admin", TestAws.SECRET))
                .build();
        process = new LoggedProcess(folder.resolve("weed.log")).directory(folder);
        process.environment().clear();
        process.start(List.of("weed", "server"), flags(folder));
        try {
            Polling.until(process::lastLogged, Polling.PATIENCE, this::stores);
        } catch (AssertionError failed) {
            close();
            throw failed;
        }
    }

    private List<String> flags(Path folder) throws IOException {
        PeerTls tls = authority.mutual("s3", "127.0.0.1");
        List<String> flags = new ArrayList<>(List.of("-ip=127.0.0.1", "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.peers=none", "-dir=" + folder, "-volume.max=30", "-volume.minFreeSpace=0",
                "-filer.localSocket=filer.sock", "-s3", "-s3.localSocket=s3.sock",
                "-s3.port.iceberg=0",
                "-s3.config=" + Files.writeString(folder.resolve("users.json"), USERS),
                "-s3.cert.file=" + tls.certificateFile(), "-s3.key.file=" + tls.keyFile()));
        for (int i = 0; i < ports.size(); i++) {
            flags.add("-" + PORT_FLAGS.get(i) + "=" + ports.get(i));
        }
        return flags;
    }

    private boolean stores() {
        assertThat(process.isAlive()).as(process::lastLogged).isTrue();
        try {
            if (admin.listBuckets().buckets().isEmpty()) {
                admin.createBucket(request -> request.bucket(BUCKET));
            }
            admin.putObject(request -> request.bucket(BUCKET).key("ready"),
                    RequestBody.fromString("yes"));
            return true;
        } catch (SdkException _) {
            return false;
        }
    }

    String url() {
        return "http://127.0.0.1:" + ports.get(0);
    }

    String tlsUrl() {
        return "https://127.0.0.1:" + ports.get(1);
    }

    Path caFile() {
        return authority.file();
    }

    /** Creates a versioned bucket that locks each object for a day. */
    void createLockedBucket(String name) {
        admin.createBucket(request -> request.bucket(name).objectLockEnabledForBucket(true));
        admin.putObjectLockConfiguration(request -> request.bucket(name)
                .objectLockConfiguration(lock -> lock.objectLockEnabled("Enabled")
                        .rule(rule -> rule.defaultRetention(
                                retention -> retention.mode("COMPLIANCE").days(1)))));
    }

    int versionCount(String bucket) {
        return admin.listObjectVersions(request -> request.bucket(bucket)).versions().size();
    }

    int unfinishedCount(String prefix) {
        return admin.listMultipartUploads(request -> request.bucket(BUCKET).prefix(prefix))
                .uploads().size();
    }

    @Override
    public void close() {
        process.close();
        admin.close();
    }
}
