// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.calls;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.util.JsonFormat;
import io.grpc.MethodDescriptor;
import io.jangada.api.election.ElectionGrpc;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.ClusterGrpc;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.lock.LockGrpc;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the printer with protobuf's own, for random messages of all types that the JSON API has. */
class JsonPrinterTest {
    private static final JsonFormat.Printer ORACLE = JsonFormat.printer()
            .preservingProtoFieldNames().omittingInsignificantWhitespace();
    private static final UnknownFieldSet UNKNOWN = UnknownFieldSet.newBuilder()
            .addField(999, UnknownFieldSet.Field.newBuilder()
                    .addVarint(-1).addFixed32(1).addFixed64(2)
                    .addLengthDelimited(ByteString.copyFromUtf8("newer")).build())
            .build();

    private final Random random = new Random(1);

    @Test
    void textIsTheSameWhereverTheBytesAreCut() throws InvalidProtocolBufferException {
        List<Message> types = Stream
                .of(KVGrpc.getServiceDescriptor(), WatchGrpc.getServiceDescriptor(),
                        LeaseGrpc.getServiceDescriptor(),
                        ClusterGrpc.getServiceDescriptor(), MaintenanceGrpc.getServiceDescriptor(),
                        AuthGrpc.getServiceDescriptor(),
                        LockGrpc.getServiceDescriptor(), ElectionGrpc.getServiceDescriptor())
                .flatMap(service -> service.getMethods().stream())
                .flatMap(method -> Stream.of(empty(method.getRequestMarshaller()),
                        empty(method.getResponseMarshaller())))
                .toList();
        for (Message type : types) {
            for (int pieceBytes : new int[]{1, 2, 3, 5, 7, 16, 50, 100, 1_000, 100_000}) {
                Message message = filled(type.newBuilderForType(), 6);
                assertThat(printed(message, pieceBytes)).isEqualTo(ORACLE.print(message));
            }
        }
    }

    private static Message empty(MethodDescriptor.Marshaller<?> marshaller) {
        return (Message) marshaller.parse(InputStream.nullInputStream());
    }

    private static String printed(Message message, int pieceBytes) {
        ByteString rest = message.toByteString();
        JsonPrinter printer = new JsonPrinter(message.getDescriptorForType(), rest.size());
        StringBuilder text = new StringBuilder();
        do {
            int bytes = Math.min(pieceBytes, rest.size());
            text.append(printer.print(rest.substring(0, bytes)).toString(StandardCharsets.UTF_8));
            rest = rest.substring(bytes);
        } while (!rest.isEmpty());
        return text.toString();
    }

    private Message filled(Message.Builder message, int depth) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            int count = depth == 0 ? 0 : random.nextInt(3);
            for (int i = 0; field.isRepeated() && i < count; i++) {
                message.addRepeatedField(field, value(message, field, depth));
            }
            if (!field.isRepeated() && count > 0) {
                message.setField(field, value(message, field, depth));
            }
        }
        return (random.nextInt(8) == 0 ? message.setUnknownFields(UNKNOWN) : message).build();
    }

    private Object value(Message.Builder owner, FieldDescriptor field, int depth) {
        byte[] bytes = new byte[random.nextInt(8)];
        random.nextBytes(bytes);
        return switch (field.getJavaType()) {
            case INT -> random.nextInt();
            case LONG -> random.nextLong() >> random.nextInt(Long.SIZE);
            case FLOAT -> random.nextFloat();
            case DOUBLE -> random.nextDouble();
            case BOOLEAN -> random.nextBoolean();
            case STRING -> "a\"\\<=&'\n\0\u2028é🛶".repeat(random.nextInt(2));
            case BYTE_STRING -> ByteString.copyFrom(bytes);
            case ENUM ->
                field.getEnumType().findValueByNumberCreatingIfUnknown(random.nextInt(-1, 4));
            case MESSAGE -> filled(owner.newBuilderForField(field), depth - 1);
        };
    }
}
