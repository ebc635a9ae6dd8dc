// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthenticateRequest;
import io.jangada.api.etcd.AuthenticateResponse;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.api.etcd.WatchResponse;
import io.jangada.cli.client.ClientOptions;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Tests commands of a user that gets no token from a member. */
class RefusedUserTest {
    private final List<Server> members = new ArrayList<>();

    /** Gives a user a single token. */
    private static final class OneToken extends AuthGrpc.AuthImplBase {
        private int asked;

        @Override
        public void authenticate(AuthenticateRequest request,
                StreamObserver<AuthenticateResponse> out) {
            asked++;
            if (asked > 1) {
                out.onError(Status.INVALID_ARGUMENT.withDescription(
                        "etcdserver: authentication failed, invalid user ID or password")
                        .asRuntimeException());
                return;
            }
            out.onNext(AuthenticateResponse.newBuilder().setToken("token").build());
            out.onCompleted();
        }
    }

    /** Ends every watch as if the connection were lost. */
    private static final class NoWatch extends WatchGrpc.WatchImplBase {
        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> out) {
            out.onError(Status.UNAVAILABLE.asRuntimeException());
            return new StreamObserver<>() {
                @Override
                public void onNext(WatchRequest request) {}

                @Override
                public void onError(Throwable canceled) {}

                @Override
                public void onCompleted() {}
            };
        }
    }

    @AfterEach
    void stop() {
        members.forEach(Server::shutdownNow);
    }

    private String start(BindableService... services) throws Exception {
        NettyServerBuilder builder = NettyServerBuilder
                .forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        List.of(services).forEach(builder::addService);
        Server member = builder.build().start();
        members.add(member);
        return "127.0.0.1:" + member.getPort();
    }

    private static void run(String endpoints, ClientOptions.Work work) throws Exception {
        ClientOptions options = new ClientOptions();
        new CommandLine(options).parseArgs("--endpoints=" + endpoints, "--user=u:p",
                "--command-timeout=60s", "--dial-timeout=60s");
        assertThat(options.run(work)).isZero();
    }

    @Test
    void interactiveWatchEndsWhenTheLoginFails() throws Exception {
        OneToken auth = new OneToken();
        run(start(auth, new NoWatch()),
                (etcd, printer) -> new WatchDialog(new WatchStream(etcd), printer, List.of())
                        .show());
        assertThat(auth.asked).isEqualTo(2);
    }

    @Test
    void otherMembersAreAskedWhenTheLoginFails() throws Exception {
        String refuses = start();
        String serves = start(new OneToken());
        List<String> asked = new ArrayList<>();
        run(refuses + "," + serves, (etcd, _) -> assertThat(new EndpointChoice().each(etcd,
                "Failed at %s", (_, endpoint) -> asked.add(endpoint))).isPresent());
        assertThat(asked).containsExactly(serves);
    }
}
