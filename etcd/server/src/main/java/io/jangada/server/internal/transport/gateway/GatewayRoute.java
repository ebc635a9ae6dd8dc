// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.gateway;

import com.google.gson.JsonParseException;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.jangada.server.internal.transport.calls.JsonPrinter;
import io.jangada.server.internal.transport.exchange.GatewayError;
import java.nio.charset.StandardCharsets;

/**
 * A method that clients can call with JSON. The JSON has the field names of the {@code .proto} files. Answers omit fields that are not set,
 * and unknown fields in requests are ignored (etcd: protojson with UseProtoNames and DiscardUnknown). Immutable.
 */
public record GatewayRoute(MethodDescriptor<Message, Message> method) {
    private static final JsonFormat.Parser PARSER = JsonFormat.parser().ignoringUnknownFields();

    /** Whether a client may send several messages in one call. */
    boolean takesSeveral() {
        return !method.getType().clientSendsOneMessage();
    }

    /** Whether the answer may consist of several messages. */
    public boolean givesSeveral() {
        return !method.getType().serverSendsOneMessage();
    }

    /**
     * Parses a request. An empty text is a request without fields.
     *
     * @throws InvalidProtocolBufferException if the JSON is malformed or does not fit the request
     */
    public Message parse(String json) throws InvalidProtocolBufferException {
        var marshaller = (MethodDescriptor.PrototypeMarshaller<Message>) method
                .getRequestMarshaller();
        Message prototype = marshaller.getMessagePrototype();
        if (prototype == null) {
            throw new IllegalStateException(
                    "internal error: the JSON gateway does not know the request type of "
                            + method.getFullMethodName() + "; please report this bug");
        }
        Message.Builder request = prototype.newBuilderForType();
        if (!json.isBlank()) {
            try {
                PARSER.merge(BrokenBase64.joined(json, request.getDescriptorForType()),
                        request);
            } catch (InvalidProtocolBufferException | JsonParseException malformed) {
                throw new InvalidProtocolBufferException(hasPassword(prototype)
                        ? "malformed JSON" // The parser's message might contain the password.
                        : reason(malformed));
            }
        }
        return request.build();
    }

    private static boolean hasPassword(Message request) {
        return request.getDescriptorForType().findFieldByName("password") != null;
    }

    /** The parser's message, without the names of exceptions and without hints for programmers. */
    static String reason(Throwable malformed) {
        Throwable first = malformed;
        while (first.getCause() != null) {
            first = first.getCause();
        }
        return String.valueOf(first.getMessage()).lines().findFirst().orElse("malformed JSON");
    }

    /** The JSON of an answer. */
    public String print(Message response) {
        return JsonPrinter.print(method, response).toString(StandardCharsets.UTF_8);
    }

    /** The JSON of the error that ends a call. */
    String error(Status status) {
        Status told = status.getCode() == Status.Code.DEADLINE_EXCEEDED
                ? status.withDescription("context deadline exceeded") // The same text as in Go.
                : status;
        return givesSeveral() ? GatewayError.streamJson(told) : GatewayError.json(told);
    }
}
