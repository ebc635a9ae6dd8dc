// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.grpc;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.membership.Member;
import io.jangada.mvcc.ReadView;
import io.jangada.network.HostPort;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.AskResult;
import io.jangada.server.apply.Members;
import io.jangada.server.auth.Caller;
import io.jangada.server.auth.Credential;
import io.jangada.server.cluster.ClusterChanges;
import io.jangada.server.config.AuthConfig;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ServerUrl;
import io.jangada.server.error.EtcdError;
import io.jangada.server.leader.LeaderAnswer;
import io.jangada.server.leader.LeaderCalls;
import io.jangada.server.leader.LeaderDesk;
import io.jangada.server.leader.LeaderQuestion;
import io.jangada.server.lease.LeaseKeeper;
import io.jangada.server.member.LocalMember;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Carries the questions of {@link LeaderCalls} to the leader's client port, in the name of the client. It serves programs that wire the
 * services themselves, and give them no access to the peer connections. Thread-safe.
 *
 * <p>The link tries the URLs that the leader advertises, and then their ports at the host of the leader's peer URL. An advertised URL may
 * work only for clients.
 *
 * @deprecated members ask each other at their peer ports: use {@link LeaderCalls} with {@link io.jangada.raftnode.RaftHost#ask}
 */
@Deprecated
public final class LeaderLink {
    /** With more users, the link forgets all tokens and asks for new ones. */
    private static final int TOKENS_MAX = 4_096;
    private static final Set<EtcdError> TOKEN_REFUSALS = Set.of(EtcdError.INVALID_AUTH_TOKEN,
            EtcdError.AUTH_OLD_REVISION, EtcdError.USER_EMPTY);
    private static final Set<EtcdError> NO_ANSWERS = Set.of(EtcdError.TIMEOUT, EtcdError.STOPPED,
            EtcdError.NO_LEADER);

    private final LocalMember member;
    private final Authentication authentication;
    private final MemberChannels channels;
    /** The tokens that this member has issued for calls to the leader, by user. */
    private final Map<String, CompletableFuture<Credential>> tokens = new ConcurrentHashMap<>();
    /** Chooses among the leader's URLs. It grows when a URL has not led to the leader. */
    private final AtomicInteger turn = new AtomicInteger();

    /** The credential that the link sends to the leader for {@code user}. {@code isGiven} is false if it is the client's own token. */
    private record Proof(String user, CompletableFuture<Credential> credential, boolean isGiven) {}

    /**
     * A link from {@code member}, over the connections of {@code channels}.
     *
     * @param authentication gives tokens to clients whose own proof may not count at the leader
     */
    public LeaderLink(LocalMember member, Authentication authentication,
            MemberChannels channels) {
        this.member = member;
        this.authentication = authentication;
        this.channels = channels;
    }

    /** The calls for a service that asks only about leases. */
    LeaderCalls calls(LeaseKeeper leases) {
        return calls(leases, new ClusterChanges(member, peer -> false));
    }

    /** The calls for a service that only changes the membership. */
    LeaderCalls calls(ClusterChanges changes) {
        return calls(new LeaseKeeper(member.loop(), member::nanos), changes);
    }

    private LeaderCalls calls(LeaseKeeper leases, ClusterChanges changes) {
        return new LeaderCalls(member, new LeaderDesk(member, leases, changes), this::ask);
    }

    private CompletableFuture<AskResult> ask(long leader, Bytes question, Duration patience) {
        if (Forwarded.isCurrentCall()) {
            return CompletableFuture.completedFuture(failed(EtcdError.NOT_LEADER));
        }
        List<ManagedChannel> connected = connections(leader);
        if (connected.isEmpty()) {
            return CompletableFuture.completedFuture(new AskResult.Refused());
        }
        int used = turn.get();
        Channel channel = connected.get(Math.floorMod(used, connected.size()));
        Proof proof = proof();
        return proof.credential()
                .thenCompose(credential -> ForwardedQuestion.ask(showing(credential, channel),
                        LeaderQuestion.decode(question).orElseThrow(), patience))
                .handle((answer, failure) -> failure == null
                        ? new AskResult.Answered(answer.encode())
                        : outcome(error(Status.fromThrowable(failure)), used, proof));
    }

    /* Only open connections count. So a change that fails has an unknown outcome only if it was really sent. */
    private List<ManagedChannel> connections(long leader) {
        List<ManagedChannel> all = urls(leader).map(channels::to).flatMap(Optional::stream)
                .toList();
        List<ManagedChannel> open = all.stream()
                .filter(one -> one.getState(true) == ConnectivityState.READY).toList();
        if (open.isEmpty()) {
            all.forEach(ManagedChannel::resetConnectBackoff);
        }
        return open;
    }

    private Stream<String> urls(long leader) {
        try (ReadView view = member.store().view()) {
            Member known = Members.find(view, leader).orElse(Member.getDefaultInstance());
            List<String> advertised = known.getMemberAttributes().getClientUrlsList();
            return Stream.concat(advertised.stream(),
                    advertised.stream().flatMap(url -> atPeerHost(known, url).stream())).distinct();
        }
    }

    private static Optional<String> atPeerHost(Member leader, String clientUrl) {
        try {
            ServerUrl client = ServerUrl.parse("client URL", clientUrl);
            ServerUrl peer = ServerUrl.parse("peer URL", leader.getRaftAttributes().getPeerUrls(0));
            return client.isSocket() || peer.isSocket()
                    ? Optional.empty()
                    : Optional.of((client.isTls() ? "https://" : "http://")
                            + new HostPort(peer.hostPort().host(), client.hostPort().port()));
        } catch (ConfigException malformed) {
            return Optional.empty();
        }
    }

    /* A certificate cannot be passed on, and a simple token expires on the members where nobody uses it. Only a JWT counts everywhere. */
    private Proof proof() {
        String user = Caller.current().user();
        Credential shown = Credential.current();
        if (user.isEmpty() || (shown instanceof Credential.Token
                && member.config().auth().token() instanceof AuthConfig.Jwt)) {
            return new Proof(user, CompletableFuture.completedFuture(shown), false);
        }
        if (tokens.size() >= TOKENS_MAX) {
            tokens.clear();
        }
        return new Proof(user, tokens.computeIfAbsent(user, this::give), true);
    }

    private CompletableFuture<Credential> give(String user) {
        CompletableFuture<Credential> given = new CompletableFuture<>();
        // Other calls share the token, so it is issued outside the context of this call.
        Context.ROOT.run(() -> authentication.give(user, new Authentication.Answer() {
            @Override
            public void given(String token, long revision) {
                given.complete(
                        token.isEmpty() ? new Credential.None() : new Credential.Token(token));
            }

            @Override
            public void failed(EtcdError error) {
                given.completeExceptionally(error.exception());
            }
        }));
        return given;
    }

    private static Channel showing(Credential credential, Channel channel) {
        Metadata headers = new Metadata();
        headers.put(Credential.Headers.FORWARDED, "true");
        credential.addTo(headers);
        return ClientInterceptors.intercept(channel,
                MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /* Any other status comes from the connection, and leaves the outcome unknown. */
    private static EtcdError error(Status status) {
        return Arrays.stream(EtcdError.values())
                .filter(one -> one.status().getCode() == status.getCode()
                        && Objects.equals(one.status().getDescription(), status.getDescription()))
                .findFirst().orElse(EtcdError.TIMEOUT);
    }

    private AskResult outcome(EtcdError error, int usedTurn, Proof proof) {
        boolean isStale = proof.isGiven() && TOKEN_REFUSALS.contains(error);
        if (isStale || proof.credential().isCompletedExceptionally()) {
            tokens.remove(proof.user(), proof.credential());
        }
        boolean isRefused = isStale || error == EtcdError.NOT_LEADER;
        if (!isRefused && !NO_ANSWERS.contains(error)) {
            return failed(error);
        }
        turn.compareAndSet(usedTurn, usedTurn + 1);
        return isRefused ? new AskResult.Refused() : new AskResult.Unknown();
    }

    private static AskResult failed(EtcdError error) {
        return new AskResult.Answered(new LeaderAnswer.Failed(error).encode());
    }
}
