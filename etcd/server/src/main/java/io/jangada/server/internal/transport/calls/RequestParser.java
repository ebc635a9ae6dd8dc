// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.calls;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.jangada.api.etcd.MemberAddRequest;
import io.jangada.api.etcd.MemberUpdateRequest;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.scheduler.Ticket;
import io.jangada.server.internal.sizes.EncodedMessage;

/** Parses the requests of all gRPC methods. The call's ticket counts a request's elements before they exist. On the call's loop. */
final class RequestParser {
    /**
     * One request may take a third of the memory for open calls. On the smallest member, that is more than the default
     * {@code --max-txn-ops} allows, and more than the deletions that a standby can apply in one entry.
     */
    private static final int SHARE = 3;

    private RequestParser() {}

    /**
     * Parses the next request of {@code call}.
     *
     * @throws StatusException if it is malformed, or the member lacks the memory
     */
    @SuppressWarnings("unchecked") // The prototype is an A.
    static <A> A parse(ServedCall<A, ?> call, ByteString plain) throws StatusException {
        MethodDescriptor.Marshaller<A> marshaller = call.getMethodDescriptor()
                .getRequestMarshaller();
        if (!(marshaller instanceof MethodDescriptor.PrototypeMarshaller<A> typed
                && typed.getMessagePrototype() instanceof Message prototype)) {
            throw new IllegalStateException("internal error: the request type of "
                    + call.getMethodDescriptor().getFullMethodName()
                    + " is unknown; please report this bug");
        }
        try {
            return (A) parse(call, prototype, plain);
        } catch (InvalidProtocolBufferException malformed) {
            throw Status.INTERNAL.withDescription("Invalid protobuf byte sequence")
                    .withCause(malformed).asException();
        }
    }

    private static Message parse(ServedCall<?, ?> call, Message prototype, ByteString plain)
            throws InvalidProtocolBufferException, StatusException {
        EncodedMessage<Message> request = EncodedMessage.scanRequest(prototype, plain,
                Applier.DEPTH_MAX);
        long bytes = request.elementsBytes();
        if (bytes == 0) {
            return request.parse();
        }
        Ticket ticket = call.ticket();
        if (bytes > ticket.capacity(Lane.OPEN_CALLS) / SHARE) {
            throw tooManyElements(prototype).status().asException();
        }
        ticket.hold(bytes);
        if (ticket.isClosed()) {
            throw call.refusal().asException();
        }
        Message parsed = request.parse();
        if (!call.getMethodDescriptor().getType().clientSendsOneMessage()) {
            ticket.hold(-bytes); // The service of a stream counts what it keeps of a request.
        }
        return parsed;
    }

    /* The errors that etcd gives after it has parsed such a request. */
    private static EtcdError tooManyElements(Message prototype) {
        return switch (prototype) {
            case TxnRequest _ -> EtcdError.TOO_MANY_OPS;
            case MemberAddRequest _,MemberUpdateRequest _ -> EtcdError.MEMBER_BAD_URLS;
            default -> EtcdError.REQUEST_TOO_LARGE;
        };
    }
}
