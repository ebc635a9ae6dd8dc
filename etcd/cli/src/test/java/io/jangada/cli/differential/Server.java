// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.differential;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.api.etcd.AuthenticateRequest;
import io.jangada.api.etcd.AuthenticateResponse;
import io.jangada.harness.LoggedProcess;
import io.jangada.harness.MemberUrls;
import io.jangada.harness.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * A server with a single member that runs as a process, with a connection to it and its tokens. Both programs accept etcd's flags. Used by
 * one thread.
 */
final class Server implements AutoCloseable {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token",
            Metadata.ASCII_STRING_MARSHALLER);

    private final LoggedProcess process;
    private final ManagedChannel channel;
    private final Map<String, String> tokens = new HashMap<>();

    /** Starts {@code program} with its data and log in {@code folder}, and waits until it serves. */
    Server(Path program, Path folder) throws IOException {
        MemberUrls urls = MemberUrls.free("m");
        process = new LoggedProcess(Files.createDirectories(folder).resolve("log"));
        process.start(List.of(program.toString(), "--bcrypt-cost=4"),
                urls.flags(folder.resolve("data"), List.of(urls))).awaitReady();
        channel = NettyChannelBuilder.forTarget(urls.endpoint()).usePlaintext()
                .maxInboundMessageSize(Integer.MAX_VALUE).build();
    }

    /** Sends a single message. The future completes with all answers. */
    CompletableFuture<Answer> send(Call call) {
        @SuppressWarnings("unchecked") // The message has the type that the method expects.
        ClientCall<Message, Message> started = channel.newCall(
                (MethodDescriptor<Message, Message>) call.method(),
                CallOptions.DEFAULT.withDeadlineAfter(Polling.PATIENCE));
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        started.start(new ClientCall.Listener<>() {
            private final List<Message> messages = new ArrayList<>();

            @Override
            public void onMessage(Message message) {
                messages.add(message);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                answer.complete(Answer.of(messages, status));
            }
        }, metadata(call.caller()));
        started.request(Integer.MAX_VALUE);
        started.sendMessage(call.request());
        started.halfClose();
        return answer;
    }

    /** Stores the token in {@code answer}, if there is one. */
    void remember(Call call, Answer answer) {
        if (answer.isOk() && call.request() instanceof AuthenticateRequest request) {
            tokens.put(request.getName(),
                    ((AuthenticateResponse) answer.messages().getFirst()).getToken());
        }
    }

    Metadata metadata(String caller) {
        Metadata metadata = new Metadata();
        if (!caller.isEmpty()) {
            metadata.put(TOKEN, tokens.getOrDefault(caller, "none.1"));
        }
        return metadata;
    }

    ManagedChannel channel() {
        return channel;
    }

    String lastLogged() {
        return process.lastLogged();
    }

    @Override
    public void close() {
        channel.shutdownNow();
        process.close();
    }
}
