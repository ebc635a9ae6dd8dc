// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.stub.StreamObserver;
import io.jangada.api.auth.User;
import io.jangada.api.etcd.AuthenticateRequest;
import io.jangada.api.etcd.AuthenticateResponse;
import io.jangada.api.etcd.InternalAuthenticateRequest;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.server.internal.auth.AuthState;
import io.jangada.server.internal.auth.AuthStore;
import io.jangada.server.internal.auth.JwtTokens;
import io.jangada.server.internal.auth.Passwords;
import io.jangada.server.internal.auth.SimpleTokens;
import io.jangada.server.internal.auth.Tokens;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.turns.Unexpected;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges a user's password for a token (etcd: Authenticate). This member checks the password against its users after a linearizable
 * read. If users change during the check, the token must not become valid. For simple tokens, the members check that when they apply the
 * entry that stores the token; a JWT has no entry, and carries the revision of the users. Thread-safe.
 */
public final class Authentication {
    private static final Logger LOGGER = LoggerFactory.getLogger(Authentication.class);
    private static final int ATTEMPTS = 5;

    private final LocalMember member;
    private final AuthStore auth;
    private final Passwords passwords;
    private final Tokens tokens;

    /** Authenticates the clients of {@code member}. */
    public Authentication(LocalMember member, AuthStore auth, Passwords passwords,
            Tokens tokens) {
        this.member = member;
        this.auth = auth;
        this.passwords = passwords;
        this.tokens = tokens;
    }

    void authenticate(RequestContext call, AuthenticateRequest request,
            StreamObserver<AuthenticateResponse> out) {
        member.readIndex(call, () -> check(request, call, out, ATTEMPTS),
                error -> out.onError(error.exception()));
    }

    private void check(AuthenticateRequest request, RequestContext call,
            StreamObserver<AuthenticateResponse> out, int attempts) {
        AuthState state = auth.state();
        if (!state.enabled()) {
            out.onError(EtcdError.AUTH_NOT_ENABLED.exception());
            return;
        }
        Optional<User> user = state.user(request.getName());
        if (user.isPresent() && user.get().getOptions().getNoPassword()) {
            refuse(request, out, EtcdError.NO_PASSWORD_USER);
            return;
        }
        if (request.getPassword().isEmpty()) { // Even if the user's password is empty.
            refuse(request, out, EtcdError.AUTH_FAILED);
            return;
        }
        ByteString hash = user.map(User::getPassword).orElse(ByteString.EMPTY);
        boolean accepted = passwords.check(request.getName(), call.permit().address(),
                request.getPassword(), hash,
                isRight -> {
                    if (isRight) {
                        give(call, request.getName(), state,
                                new Reply(request, call, out, attempts));
                    } else {
                        refuse(request, out, EtcdError.AUTH_FAILED);
                    }
                }, () -> Unexpected.answerInternal(out));
        if (!accepted) {
            refuse(request, out, EtcdError.TOO_MANY_REQUESTS);
        }
    }

    /* A name that no user has may be a password in the wrong field, so the log omits it. */
    private void refuse(AuthenticateRequest request,
            StreamObserver<AuthenticateResponse> out, EtcdError error) {
        boolean isUser = auth.state().user(request.getName()).isPresent();
        LOGGER.warn("invalid authentication was requested user={} error={}",
                isUser ? request.getName() : "(unknown)", error);
        out.onError(error.exception());
    }

    private void give(RequestContext call, String user, AuthState checkedBy, Reply reply) {
        switch (tokens) {
            case JwtTokens jwt -> jwt.give(user, checkedBy).ifPresentOrElse(
                    token -> reply.given(token, member.store().revision()),
                    () -> reply.failed(EtcdError.VERIFY_ONLY_KEY));
            case SimpleTokens simple ->
                propose(call, user, checkedBy.revision(), simple.letters(), reply);
        }
    }

    private void propose(RequestContext call, String user, long checkedRevision, String letters,
            Reply reply) {
        InternalRaftRequest entry = InternalRaftRequest.newBuilder()
                .setAuthenticate(InternalAuthenticateRequest.newBuilder().setName(user)
                        .setSimpleToken(SimpleTokens.digest(letters)))
                .build();
        member.propose(new Caller("", checkedRevision), call.timing(), entry,
                new LocalMember.Answer() {
                    @Override
                    public void done(MessageLite response, long revision) {
                        String index = ((AuthenticateResponse) response).getToken();
                        reply.given(letters + "." + index, revision);
                    }

                    @Override
                    public void failed(EtcdError error) {
                        reply.failed(error);
                    }
                });
    }

    /** The answer to a client whose password is correct. */
    private final class Reply {
        private final AuthenticateRequest request;
        private final RequestContext call;
        private final StreamObserver<AuthenticateResponse> out;
        private final int attempts;

        Reply(AuthenticateRequest request, RequestContext call,
                StreamObserver<AuthenticateResponse> out, int attempts) {
            this.request = request;
            this.call = call;
            this.out = out;
            this.attempts = attempts;
        }

        void given(String token, long revision) {
            out.onNext(AuthenticateResponse.newBuilder().setHeader(member.header(revision))
                    .setToken(token).build());
            out.onCompleted();
        }

        void failed(EtcdError error) {
            if (error == EtcdError.AUTH_OLD_REVISION && attempts > 1) {
                check(request, call, out, attempts - 1);
            } else {
                out.onError(error.exception());
            }
        }
    }
}
