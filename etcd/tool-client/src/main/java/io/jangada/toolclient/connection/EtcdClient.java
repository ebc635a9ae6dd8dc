// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.connection;

import com.google.protobuf.Empty;
import com.google.protobuf.StringValue;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthenticateRequest;
import io.jangada.api.etcd.ClusterGrpc;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.StatusRequest;
import io.jangada.server.internal.health.ReportService;
import io.jangada.server.internal.rpc.TraceService;
import io.jangada.toolclient.output.CommandFailure;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A small blocking client for the program's own commands. It has one connection for each endpoint; any thread may use it. A request with a
 * deadline waits as long for a connection. The client sends each request once, so the outcome of a failed request is unknown.
 */
public final class EtcdClient implements AutoCloseable {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token",
            Metadata.ASCII_STRING_MARSHALLER);
    private static final long RETRY_MILLIS = 200;
    private static final String AUTH_FAILED = "etcdserver: authentication failed, invalid user ID or password";
    private static final String AUTH_IS_OFF = "etcdserver: authentication is not enabled";

    private final ClientLoops loops = new ClientLoops(1);
    private final Map<String, ManagedChannel> channels = new LinkedHashMap<>();
    private final Connecting connecting;
    private final Credentials credentials;
    /** The endpoint that answered first; empty until the client has chosen one. */
    private String serving = "";
    /** The user's token for each endpoint, from its first use on. */
    private final Map<String, List<ClientInterceptor>> tokens = new LinkedHashMap<>();

    /**
     * A client without TLS and user.
     *
     * @param endpoints host:port, with or without http://
     * @param timeoutMillis the maximum time for a request
     */
    public EtcdClient(List<String> endpoints, long timeoutMillis) {
        this(endpoints, Connecting.plain(timeoutMillis), Credentials.NONE);
    }

    /**
     * A client for commands.
     *
     * @throws IllegalArgumentException if a TLS file is invalid
     */
    public EtcdClient(List<String> endpoints, Connecting connecting, Credentials credentials) {
        this.connecting = connecting;
        this.credentials = credentials;
        for (String endpoint : endpoints) {
            channels.computeIfAbsent(endpoint, _ -> connecting.channel(endpoint, loops));
        }
    }

    /** A client of other endpoints, with the same settings. */
    public EtcdClient of(List<String> endpoints) {
        return new EtcdClient(endpoints, connecting, credentials);
    }

    /** A client of another cluster, with the same limits. */
    public EtcdClient of(List<String> endpoints, ClientTls tls, Credentials other) {
        return new EtcdClient(endpoints,
                new Connecting(tls, connecting.requestTimeoutMillis(),
                        connecting.dialTimeoutMillis(), connecting.keepaliveMillis(),
                        connecting.keepaliveTimeoutMillis(), connecting.sizes(),
                        connecting.proxy()),
                other);
    }

    /** The user of this client. */
    public Credentials credentials() {
        return credentials;
    }

    /** The maximum time for a request. */
    public long requestTimeoutMillis() {
        return connecting.requestTimeoutMillis();
    }

    /**
     * The connection to {@code endpoint}, with a new token; empty if the member does not answer.
     *
     * @throws StatusRuntimeException if the log-in gets no answer
     * @throws CommandFailure if the log-in is refused
     */
    public synchronized Optional<Channel> logIn(String endpoint) {
        tokens.remove(endpoint);
        return answers(endpoint) ? Optional.of(channel(endpoint)) : Optional.empty();
    }

    /** The metrics of the member at {@code endpoint}, in the text format of Prometheus; empty if it does not send them. */
    public Optional<String> metrics(String endpoint) {
        return get(endpoint, "/metrics");
    }

    /** The body of the response to an HTTP GET of {@code path}; empty unless it comes in time, with the status 200. */
    public Optional<String> get(String endpoint, String path) {
        return connecting.tls().http(endpoint, connecting.proxy()).flatMap(
                source -> source.get(path, loops, connecting.requestTimeoutMillis()));
    }

    /** The endpoints, in the given order. */
    public List<String> endpoints() {
        return List.copyOf(channels.keySet());
    }

    /** The KV service of the first member that serves. */
    public KVGrpc.KVBlockingStub kv() {
        return inTime(KVGrpc.newBlockingStub(channel()));
    }

    /** The Lease service. */
    public LeaseGrpc.LeaseBlockingStub lease() {
        return inTime(LeaseGrpc.newBlockingStub(channel()));
    }

    /** The Cluster service. */
    public ClusterGrpc.ClusterBlockingStub cluster() {
        return inTime(ClusterGrpc.newBlockingStub(channel()));
    }

    /** The Auth service. */
    public AuthGrpc.AuthBlockingStub auth() {
        return inTime(AuthGrpc.newBlockingStub(channel()));
    }

    /** The Maintenance service. */
    public MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
        return inTime(MaintenanceGrpc.newBlockingStub(channel()));
    }

    /** The timelines that the first member that serves keeps, as JSON; {@code kind} is {@code slow} or {@code recent}. */
    public String traces(String kind) {
        return ask(channel(), TraceService.LIST, kind);
    }

    /**
     * The heaviest clients of the member at {@code endpoint}, as JSON.
     *
     * @throws StatusRuntimeException if there is no answer, the user is no administrator, or the member has no such list
     */
    public String topClients(String endpoint, String order) {
        return ask(channel(endpoint), ReportService.CLIENTS, order);
    }

    private String ask(Channel channel, MethodDescriptor<StringValue, StringValue> method,
            String request) {
        return ClientCalls.blockingUnaryCall(channel, method,
                CallOptions.DEFAULT.withWaitForReady().withDeadlineAfter(
                        connecting.requestTimeoutMillis(), TimeUnit.MILLISECONDS),
                StringValue.of(request)).getValue();
    }

    /**
     * The judgement of the member at {@code endpoint}, as JSON.
     *
     * @throws StatusRuntimeException if there is no answer, or the member does not judge itself
     */
    public String findings(String endpoint) {
        return report(channel(endpoint), ReportService.FINDINGS);
    }

    /**
     * As much of the judgement as a caller without a user may see, as JSON. It needs no log-in, and so no majority. Empty if the member does
     * not answer, or does not judge itself.
     */
    public Optional<String> levels(String endpoint) {
        try {
            return switch (plain(endpoint).getState(false)) {
                case READY -> Optional.of(report(plain(endpoint), ReportService.LEVELS));
                // A member that has never served keeps gRPC waiting, but answers HTTP/1.1.
                case CONNECTING ->
                    connecting.tls().http(endpoint, connecting.proxy()).flatMap(source -> source
                            .get(ReportService.PATH, loops, connecting.dialTimeoutMillis()));
                case IDLE, TRANSIENT_FAILURE, SHUTDOWN -> Optional.empty();
            };
        } catch (StatusRuntimeException _) {
            return Optional.empty();
        }
    }

    private String report(Channel channel, MethodDescriptor<Empty, StringValue> method) {
        return ClientCalls.blockingUnaryCall(channel, method,
                CallOptions.DEFAULT.withDeadlineAfter(connecting.requestTimeoutMillis(),
                        TimeUnit.MILLISECONDS),
                Empty.getDefaultInstance()).getValue();
    }

    /** The KV service of one endpoint without the user's token, so that only a certificate can name a user. It waits for no connection. */
    public KVGrpc.KVBlockingStub kvWithoutToken(String endpoint) {
        return KVGrpc.newBlockingStub(plain(endpoint))
                .withDeadlineAfter(connecting.requestTimeoutMillis(), TimeUnit.MILLISECONDS);
    }

    /** Whether the connection to {@code endpoint} is ready for calls. */
    public boolean isConnected(String endpoint) {
        return plain(endpoint).getState(false) == ConnectivityState.READY;
    }

    /**
     * The KV service of one endpoint.
     *
     * @throws StatusRuntimeException if the log-in gets no answer there
     * @throws CommandFailure if the log-in is refused
     */
    public KVGrpc.KVBlockingStub kv(String endpoint) {
        return inTime(KVGrpc.newBlockingStub(channel(endpoint)));
    }

    /**
     * The Maintenance service of one endpoint.
     *
     * @throws StatusRuntimeException if the log-in gets no answer there
     * @throws CommandFailure if the log-in is refused
     */
    public MaintenanceGrpc.MaintenanceBlockingStub maintenance(String endpoint) {
        return inTime(MaintenanceGrpc.newBlockingStub(channel(endpoint)));
    }

    /**
     * The connection to the first member that serves, with the user's token; for requests without a deadline.
     *
     * @throws StatusRuntimeException if no member serves
     * @throws CommandFailure if the user gets no token
     */
    public synchronized Channel channel() {
        if (serving.isEmpty()) {
            serving = findServing();
        }
        try {
            return channel(serving);
        } catch (StatusRuntimeException lost) {
            throw CommandFailure.badConnection(Refusals.text(lost.getStatus()));
        }
    }

    /**
     * Finds another member after the one of {@link #channel} was lost, and uses it from now on. Tries the other members first. Waits until
     * a member serves; empty if none does before {@link System#nanoTime} reaches {@code endNanos}.
     *
     * @throws CommandFailure if the log-in is refused
     */
    public Optional<Channel> another(long endNanos) throws InterruptedException {
        while (System.nanoTime() - endNanos < 0) {
            TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
            Optional<Channel> found = another();
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    private synchronized Optional<Channel> another() {
        var order = new ArrayList<>(channels.keySet());
        Collections.rotate(order, -1 - order.indexOf(serving));
        connectAgain();
        tokens.clear(); // A restarted member has forgotten its tokens.
        try {
            return order.stream().filter(this::answers).findFirst().map(endpoint -> {
                serving = endpoint;
                return channel(endpoint);
            });
        } catch (StatusRuntimeException _) { // For example, the member was lost again, or is overloaded.
            return Optional.empty();
        }
    }

    /** Ends the pauses of the connections that have failed. gRPC lets these pauses grow to two minutes. */
    public void connectAgain() {
        channels.values().forEach(ManagedChannel::resetConnectBackoff);
    }

    /** The endpoints without a connection, each with the reason. */
    public List<String> unreachable() {
        return channels.entrySet().stream()
                .filter(one -> one.getValue()
                        .getState(false) == ConnectivityState.TRANSIENT_FAILURE)
                .map(one -> "cannot connect to " + one.getKey()
                        + (connecting.isProxied(one.getKey()) ? " through HTTPS_PROXY: " : ": ")
                        + reason(one.getValue()))
                .toList();
    }

    /* A call that does not wait for the connection fails with the reason of the last attempt. */
    private static String reason(Channel channel) {
        try {
            MaintenanceGrpc.newBlockingStub(channel).withDeadlineAfter(1, TimeUnit.SECONDS)
                    .status(StatusRequest.getDefaultInstance());
            return "the connection failed at first, but works now";
        } catch (StatusRuntimeException refused) {
            Throwable cause = refused.getStatus().getCause();
            return cause == null
                    ? Refusals.text(refused.getStatus())
                    : Refusals.text(cause);
        }
    }

    private <S extends AbstractStub<S>> S inTime(S stub) {
        return stub.withWaitForReady().withDeadlineAfter(connecting.requestTimeoutMillis(),
                TimeUnit.MILLISECONDS);
    }

    private ManagedChannel plain(String endpoint) {
        ManagedChannel channel = channels.get(endpoint);
        if (channel == null) {
            throw new IllegalArgumentException(
                    "internal error: this client was not configured with the endpoint: "
                            + endpoint);
        }
        return channel;
    }

    /** Throws a {@link CommandFailure} if the list of endpoints is empty. Otherwise a command that visits each one would succeed. */
    public void requireEndpoints() {
        if (channels.isEmpty()) {
            throw CommandFailure.badConnection("etcdclient: no available endpoints");
        }
    }

    /**
     * The endpoint to use. A single endpoint is used without a check, since requests wait for it. Of several endpoints, the first that
     * answers is used, even if it answers with an error.
     */
    private String findServing() {
        requireEndpoints();
        if (channels.size() == 1) {
            return channels.keySet().iterator().next();
        }
        return channels.keySet().stream().filter(this::answers).findFirst()
                .orElseThrow(Status.DEADLINE_EXCEEDED::asRuntimeException);
    }

    private boolean answers(String endpoint) {
        try {
            MaintenanceGrpc.newBlockingStub(plain(endpoint))
                    .withDeadlineAfter(connecting.dialTimeoutMillis(), TimeUnit.MILLISECONDS)
                    .status(StatusRequest.getDefaultInstance());
            return true;
        } catch (StatusRuntimeException refused) {
            Code code = refused.getStatus().getCode();
            return code != Code.UNAVAILABLE && code != Code.DEADLINE_EXCEEDED;
        }
    }

    /**
     * Prepares one more connection to {@code endpoint}, with the user's token. The caller closes it.
     *
     * @throws StatusRuntimeException if the log-in gets no answer there
     * @throws CommandFailure if the log-in is refused
     */
    public ManagedChannelBuilder<?> prepare(String endpoint) {
        return connecting.prepare(endpoint).intercept(token(endpoint));
    }

    private Channel channel(String endpoint) {
        return ClientInterceptors.intercept(plain(endpoint), token(endpoint));
    }

    /** Adds the user's token to each call; empty if there is no user, or the cluster needs none. */
    private synchronized List<ClientInterceptor> token(String endpoint) {
        return credentials.isGiven()
                ? tokens.computeIfAbsent(endpoint, this::authenticate)
                : List.of();
    }

    private List<ClientInterceptor> authenticate(String endpoint) {
        try {
            var headers = new Metadata();
            headers.put(TOKEN, credentials.token().isEmpty()
                    ? inTime(AuthGrpc.newBlockingStub(plain(endpoint)))
                            .authenticate(
                                    AuthenticateRequest.newBuilder().setName(credentials.user())
                                            .setPassword(credentials.password()).build())
                            .getToken()
                    : credentials.token());
            return List.of(MetadataUtils.newAttachHeadersInterceptor(headers));
        } catch (StatusRuntimeException refused) {
            if (AUTH_IS_OFF.equals(refused.getStatus().getDescription())) {
                return List.of();
            }
            if (AUTH_FAILED.equals(refused.getStatus().getDescription())) {
                throw CommandFailure.badConnection(AUTH_FAILED);
            }
            throw refused;
        }
    }

    @Override
    public void close() {
        loops.close();
    }
}
