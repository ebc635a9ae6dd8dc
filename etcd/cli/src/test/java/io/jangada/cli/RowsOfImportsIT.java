// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;

/** The rows of docs/server/troubleshooting.md in which a member does not start on a directory of etcd. */
@Tag("program")
class RowsOfImportsIT {
    /** A killed etcd 3.7.1, whose log has eight entries more than its database. */
    private static final Path OF_ETCD = Path.of("../server/src/test/resources/etcd/killed.zip");
    private static final String LOG = "0000000000000000-0000000000000000.wal";
    private static final int ENTRY = 2;
    private static final int NORMAL = 0;
    private static final int JOINT_CHANGE = 2;

    /** The directory is as the first step of {@code back-to-etcd} leaves it. */
    @Row("is on its way back to etcd")
    void unfinishedRollback(Scene scene) throws Exception {
        Host host = scene.host("m1");
        extract(host.path(""), host.path("member/wal"));
        assertThat(scene.doctorServer(host).output()).containsPattern("ok +data ");
        host.start().close();
        host.close();
        Files.move(host.path("member.etcd"), host.path("member.returning"));

        scene.assertRefused(host);
    }

    @Row("is left from an earlier import")
    void earlierLog(Scene scene) throws Exception {
        Host host = scene.host("m1");
        extract(host.path(""), host.path("log"));
        Files.createFile(host.path("log/0000000000000002.wal"));

        scene.assertRefused(host.set("--wal-dir=" + host.path("log")));
    }

    /** The directory is as an import leaves it if it is killed before its last step. */
    @Row("give the same --wal-dir as at the import")
    void otherWalDir(Scene scene) throws Exception {
        Host host = scene.host("m1");
        extract(host.path(""), host.path("log"));
        host.set("--wal-dir=" + host.path("log")).start();
        host.close();
        Files.move(host.path("member"), host.path("member.imported"));

        scene.assertRefused(host.set("--wal-dir=" + host.path("member/wal")));
    }

    @Row("has an entry … that its database lacks")
    void jointChange(Scene scene) throws Exception {
        Host host = scene.host("m1");
        append(extract(host.path(""), host.path("member/wal")), JOINT_CHANGE, 0);

        scene.assertRefused(host);
    }

    /** The database becomes one of etcd 3.6 whose ConfState has another voter than the log. Its pages have no checksum. */
    @Row("does not show who its members are")
    void contradictoryMembers(Scene scene) throws Exception {
        Host host = scene.host("m1");
        extract(host.path(""), host.path("member/wal"));
        Path database = host.path("member/snap/db");
        Files.writeString(database, Files.readString(database, StandardCharsets.ISO_8859_1)
                .replace("storageVersion3.7", "storageVersion3.6")
                .replace("\"voters\":[10", "\"voters\":[11"), StandardCharsets.ISO_8859_1);

        scene.assertRefused(host);
    }

    @Row.Slow
    @Row("bytes of entries that its database lacks, a quarter of the heap")
    void longLogForASmallHeap(Scene scene) throws Exception {
        Host host = scene.host("m1");
        append(extract(host.path(""), host.path("member/wal")), NORMAL, 40 << 20);
        Function<List<String>, String> inSmallHeap = command -> Program.run(
                Map.of("JANGADA_JAVA_OPTS", MemberProcess.JAVA_OPTIONS + " -Xmx128m"),
                Stream.of(List.of(Program.path()), command, host.flags()).flatMap(List::stream)
                        .toList())
                .output();
        String report = inSmallHeap.apply(List.of("doctor", "server"));

        scene.shows(inSmallHeap.apply(List.of("server")));

        scene.assertSays(report);
    }

    @Row("which the … cannot replace")
    void mountPoint(Scene scene) throws Exception {
        Host host = scene.host("m1");
        scene.mount(Files.createDirectories(host.path("member")), "-t", "tmpfs", "jangada-test");
        extract(host.path(""), host.path("member/wal"));

        scene.assertRefused(host);
    }

    /** Writes etcd's files, and returns that of its log. */
    private static Path extract(Path dataDir, Path walDir) throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(OF_ETCD)) {
            Files.copy(zip.getPath("member/snap/db"),
                    Files.createDirectories(dataDir.resolve("member/snap")).resolve("db"));
            return Files.copy(zip.getPath("member/wal", LOG),
                    Files.createDirectories(walDir).resolve(LOG));
        }
    }

    /**
     * Appends entries with more than {@code bytes} of data to etcd's log. A frame has a length, a record and padding; a record has a type,
     * the checksum of all contents so far, and its own content (etcd: wal/encoder.go).
     */
    private static void append(Path log, int entryType, int bytes) throws IOException {
        ByteBuffer old = ByteBuffer.wrap(Files.readAllBytes(log)).order(ByteOrder.LITTLE_ENDIAN);
        CRC32C checksum = new CRC32C();
        UnknownFieldSet last = UnknownFieldSet.getDefaultInstance();
        while (old.getLong(old.position()) != 0) {
            int length = (int) old.getLong();
            var record = UnknownFieldSet.parseFrom(ByteString.copyFrom(old, length));
            old.position(old.position() + (-length & 7));
            for (ByteString content : record.getField(3).getLengthDelimitedList()) {
                checksum.update(content.asReadOnlyByteBuffer());
                last = number(record, 1) == ENTRY ? UnknownFieldSet.parseFrom(content) : last;
            }
        }
        ByteString data = ByteString.copyFromUtf8("x".repeat(Math.min(bytes, 1 << 20)));
        try (OutputStream out = Files.newOutputStream(log)) {
            out.write(old.array(), 0, old.position());
            for (int i = 0; i <= bytes >> 20; i++) {
                ByteString entry = message(data, entryType, number(last, 2),
                        number(last, 3) + 1 + i);
                checksum.update(entry.asReadOnlyByteBuffer());
                ByteString record = message(entry, ENTRY, checksum.getValue());
                long padding = -record.size() & 7;
                out.write(ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN)
                        .putLong(record.size() | (padding == 0 ? 0 : (0x80 | padding) << 56))
                        .array());
                record.writeTo(out);
                out.write(new byte[(int) padding]);
            }
        }
    }

    private static long number(UnknownFieldSet message, int field) {
        return message.getField(field).getVarintList().getFirst();
    }

    /** A message whose first fields are {@code numbers}, and whose last one is {@code content}. */
    private static ByteString message(ByteString content, long... numbers) {
        UnknownFieldSet.Builder message = UnknownFieldSet.newBuilder();
        for (int i = 0; i < numbers.length; i++) {
            message.addField(i + 1,
                    UnknownFieldSet.Field.newBuilder().addVarint(numbers[i]).build());
        }
        return message.addField(numbers.length + 1,
                UnknownFieldSet.Field.newBuilder().addLengthDelimited(content).build()).build()
                .toByteString();
    }
}
