// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.StatusRequest;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests clients that connect and send nothing. */
@Tag("thorough")
@Tag("program")
class IdleClientsIT {
    private static final int FILES_MAX = 1_024;

    @Test
    void idleClientsLeaveEnoughFileDescriptorsForTheMember(@TempDir Path folder) throws Exception {
        try (Cluster cluster = new Cluster(1, folder, "--snapshot-count=100")) {
            MemberProcess member = cluster.members().getFirst();
            member.openFilesMax(FILES_MAX);
            var started = cluster.start();
            assertThat(started.awaitLeader()).isSameAs(member);
            List<Socket> idle = new ArrayList<>();
            try {
                URI client = URI.create("http://" + member.clientEndpoint());
                for (int i = 0; i < 2 * FILES_MAX; i++) {
                    idle.add(new Socket(client.getHost(), client.getPort()));
                }
                put(member, 500);
            } finally {
                for (Socket one : idle) {
                    one.close();
                }
            }
            Cluster.await("new clients are served", 60,
                    () -> isServed(URI.create("http://" + member.clientEndpoint())));
            assertThat(member.maintenance().status(StatusRequest.getDefaultInstance()).getLeader())
                    .isNotZero();
        }
    }

    /** Writes enough data that the member creates and deletes files of the log and of the database. */
    private static void put(MemberProcess member, int count) {
        ByteString value = ByteString.copyFrom(new byte[150_000]);
        for (int i = 0; i < count; i++) {
            assertThat(member.kv(120_000)
                    .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key" + i % 100))
                            .setValue(value).build())
                    .hasHeader()).isTrue();
        }
    }

    private static boolean isServed(URI client) {
        try (Socket socket = new Socket(client.getHost(), client.getPort())) {
            socket.getOutputStream().write("GET /health HTTP/1.1\r\nHost: x\r\n\r\n"
                    .getBytes(StandardCharsets.US_ASCII));
            return socket.getInputStream().read() == 'H';
        } catch (IOException _) {
            return false;
        }
    }
}
