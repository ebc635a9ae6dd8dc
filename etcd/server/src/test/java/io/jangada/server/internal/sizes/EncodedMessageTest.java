// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.sizes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.sun.management.ThreadMXBean;
import io.grpc.MethodDescriptor;
import io.jangada.api.election.ElectionGrpc;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthUserAddRequest;
import io.jangada.api.etcd.ClusterGrpc;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.internal.LeaseChanges;
import io.jangada.api.internal.StandbyGrpc;
import io.jangada.api.lock.LockGrpc;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random messages of each request type cost memory in proportion to their size, and mean what they mean to protobuf's own parser. */
class EncodedMessageTest {
    private static final long SEED = Long.getLong("jangada.seed", 1);
    private static final int DEPTH_MAX = 12;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final List<Message> TYPES = Stream.concat(
            Stream.of(InternalRaftRequest.getDefaultInstance()),
            Stream.of(KVGrpc.getServiceDescriptor(), WatchGrpc.getServiceDescriptor(),
                    LeaseGrpc.getServiceDescriptor(), ClusterGrpc.getServiceDescriptor(),
                    MaintenanceGrpc.getServiceDescriptor(), AuthGrpc.getServiceDescriptor(),
                    LockGrpc.getServiceDescriptor(), ElectionGrpc.getServiceDescriptor(),
                    StandbyGrpc.getServiceDescriptor())
                    .flatMap(service -> service.getMethods().stream())
                    .map(MethodDescriptor::getRequestMarshaller)
                    .map(marshaller -> (Message) marshaller.parse(InputStream.nullInputStream())))
            .toList();

    /* The allocated bytes include garbage: builders, and the values of a field that occurs again and replaces them. */
    @Tag("slow")
    @Test
    void memoryFollowsTheSizeAndTheCountedElements() throws IOException {
        var wire = new RandomWire(new Random(SEED));
        for (Message type : TYPES) {
            for (int i = 0; i < rounds(type); i++) {
                ByteString bytes = ByteString
                        .copyFrom(wire.message(type.getDescriptorForType(), 20_000).toByteArray());
                Message _ = EncodedMessage.parse(type, bytes); // Loads the classes.
                long before = THREADS.getCurrentThreadAllocatedBytes();
                EncodedMessage<Message> encoded = EncodedMessage.scan(type, bytes, 100);
                long scanned = THREADS.getCurrentThreadAllocatedBytes();
                Message _ = encoded.parse();
                long parsed = THREADS.getCurrentThreadAllocatedBytes();

                String what = "seed %d, %s %d".formatted(SEED, type.getClass().getSimpleName(), i);
                assertThat(scanned - before).as(what).isLessThan(4_000);
                assertThat(parsed - scanned).as(what)
                        .isLessThan(8_000 + 24L * bytes.size() + 4 * encoded.elementsBytes());
            }
        }
    }

    /* Members of 0.7.0 parse each entry with all its unknown fields. */
    @Tag("slow")
    @Test
    void intactAndDamagedMessagesMeanWhatTheyMeanToProtobuf() {
        var random = new Random(SEED);
        var wire = new RandomWire(random);
        int refusedCount = 0;
        int count = 0;
        for (Message type : TYPES) {
            for (int i = 0; i < 4 * rounds(type); i++, count++) {
                byte[] bytes = wire.message(type.getDescriptorForType(), 400).toByteArray();
                if (random.nextBoolean() && bytes.length > 0) {
                    bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
                }
                Optional<Message> expected = plain(type, bytes);
                assertThat(bounded(type, bytes)).as("seed %d, %s", SEED,
                        TextFormat.escapeBytes(bytes)).isEqualTo(expected);
                refusedCount += expected.isEmpty() ? 1 : 0;
            }
        }
        assertThat(refusedCount).isBetween(count / 10, count * 3 / 4);
    }

    @Test
    void fewUnknownFieldsAreKept() throws IOException {
        ByteString unknown = ByteString.fromHex("a00601");
        ByteString few = ByteString.copyFrom(Collections.nCopies(64, unknown));
        PutRequest type = PutRequest.getDefaultInstance();
        assertThat(EncodedMessage.parse(type, few).toByteString()).isEqualTo(few);
        assertThat(EncodedMessage.parse(type, few.concat(unknown))).isEqualTo(type);
    }

    @Test
    void requestKeepsUnknownFieldsOnlyAtItsTop() throws IOException {
        AuthUserAddRequest type = AuthUserAddRequest.getDefaultInstance();
        ByteString atTop = ByteString.fromHex("1a020801" + "a00601");
        ByteString inOptions = ByteString.fromHex("1a050801" + "a00601");
        assertThat(EncodedMessage.scanRequest(type, atTop, 1).parse().toByteString())
                .isEqualTo(atTop);
        assertThat(EncodedMessage.scanRequest(type, inOptions, 1).parse().toByteString())
                .isEqualTo(ByteString.fromHex("1a020801"));
    }

    @Test
    void packedNumbersCountOnceEach() throws IOException {
        LeaseChanges ended = LeaseChanges.newBuilder().addAllEnded(List.of(-1L, 1L, 300L)).build();
        assertThat(EncodedMessage.scan(ended, ended.toByteString(), 1).elementsBytes())
                .isEqualTo(3 * EncodedMessage.ELEMENT_BYTES);
    }

    private static int rounds(Message type) {
        return type.getDescriptorForType().getFields().stream().anyMatch(
                field -> field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) ? 40 : 4;
    }

    private static Optional<Message> plain(Message type, byte[] bytes) {
        CodedInputStream in = CodedInputStream.newInstance(bytes);
        int _ = in.setRecursionLimit(DEPTH_MAX);
        try {
            Message message = type.getParserForType().parseFrom(in);
            in.checkLastTagWas(0);
            return Optional.of(known(message));
        } catch (InvalidProtocolBufferException _) {
            return Optional.empty();
        }
    }

    private static Optional<Message> bounded(Message type, byte[] bytes) {
        try {
            return Optional.of(
                    known(EncodedMessage.scan(type, ByteString.copyFrom(bytes), DEPTH_MAX)
                            .parse()));
        } catch (InvalidProtocolBufferException _) {
            return Optional.empty();
        }
    }

    private static Message known(Message message) throws InvalidProtocolBufferException {
        return DiscardUnknownFieldsParser.wrap(message.getParserForType())
                .parseFrom(message.toByteString());
    }
}
