// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.jangada.api.auth.Role;
import io.jangada.api.auth.User;
import io.jangada.api.etcd.AuthenticateResponse;
import io.jangada.api.etcd.InternalAuthenticateRequest;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.mvcc.ApplyBatch;
import io.jangada.mvcc.CorruptStoreException;
import io.jangada.mvcc.ReadView;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.error.EtcdError;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * The users and roles as a part of the state machine. They are stored with the other data, and so they are in snapshots.
 *
 * <p>Threads: the apply loop, except for {@link #state}, {@link #observe}, {@link #logChanges} and {@link #onChange}.
 */
public final class AuthStore {
    private static final byte FORMAT = 1;
    /** From this version of the state on, {@link Decision} checks the permissions for entries. */
    private static final int DECISION_VERSION = 2;
    /** From this version on, a permission of an unknown type gives an entry no access. {@link AccessControl} gives none in any version. */
    private static final int KNOWN_TYPES_VERSION = 4;
    static final ByteString STATE = ByteString.copyFromUtf8("auth/state");
    static final ByteString USER = ByteString.copyFromUtf8("auth/user/");
    static final ByteString ROLE = ByteString.copyFromUtf8("auth/role/");

    private final List<AuthObserver> observers = new CopyOnWriteArrayList<>();
    private final List<Runnable> changeListeners = new CopyOnWriteArrayList<>();
    /** The state with the changes of the open batch. */
    private AuthState working = AuthState.NEW;
    /** The same state as earlier versions read it; null until an entry needs it. */
    private @Nullable AuthState opened;
    /** The apply loop writes it before a batch becomes visible, so that nobody reads new data by old permissions. */
    private volatile AuthState published = AuthState.UNKNOWN;
    /** Null in tools that apply a log offline. Written before the first entry, read by the apply loop. */
    private volatile @Nullable Future<?> loggedStart;

    /** A store that permits nothing until it {@linkplain #recover recovers}. */
    public AuthStore() {}

    /** The state after the last batch. Any thread. */
    public AuthState state() {
        return published;
    }

    /** Adds an observer of log-ins and sessions. Any thread. */
    public void observe(AuthObserver observer) {
        observers.add(observer);
    }

    /** Logs each change from now on. Until the member is {@code ready}, a change counts as a replay. Any thread. */
    public void logChanges(Future<?> ready) {
        loggedStart = ready;
    }

    /** Adds a listener that the apply loop calls after {@link #state} has changed. Any thread. */
    public void onChange(Runnable listener) {
        changeListeners.add(listener);
    }

    /**
     * Reads the state from the store, at the start and after a snapshot. All tokens become invalid.
     *
     * @throws CorruptStoreException if the stored state is damaged
     */
    public void recover(ReadView view) {
        change(stored(view));
        observers.forEach(AuthObserver::allSessionsEnded);
        publish();
    }

    /**
     * The users and roles in {@code view}. Any thread.
     *
     * @throws CorruptStoreException if they are damaged
     */
    public static AuthState stored(ReadView view) {
        try {
            return read(view);
        } catch (InvalidProtocolBufferException malformed) {
            throw new CorruptStoreException("cannot decode the stored users and roles", malformed);
        }
    }

    private static AuthState read(ReadView view) throws InvalidProtocolBufferException {
        Optional<ByteString> stored = view.meta(STATE);
        if (stored.isEmpty()) {
            return AuthState.NEW;
        }
        ByteString row = stored.get();
        if (row.size() != 2 + Long.BYTES || row.byteAt(0) != FORMAT) {
            throw new CorruptStoreException(
                    "the stored authentication status has an unexpected size or format: "
                            + row.size()
                            + " bytes, format " + (row.isEmpty() ? "none" : row.byteAt(0)));
        }
        SortedMap<String, User> users = new TreeMap<>();
        for (ByteString one : view.metaByPrefix(USER).values()) {
            User user = KnownFields.parse(User.parser(), one);
            users.put(user.getName().toStringUtf8(), user);
        }
        SortedMap<String, Role> roles = new TreeMap<>();
        for (ByteString one : view.metaByPrefix(ROLE).values()) {
            Role role = KnownFields.parse(Role.parser(), one);
            roles.put(role.getName().toStringUtf8(), role);
        }
        return new AuthState(row.byteAt(1) != 0, row.substring(2).asReadOnlyByteBuffer().getLong(),
                users, roles);
    }

    /** The same check by the rules of {@code version}, which all members know. */
    public Optional<EtcdError> refusal(ApplyBatch batch, InternalRaftRequest request,
            int version) {
        if (!working.enabled()) {
            return Optional.empty();
        }
        AuthState state = version >= KNOWN_TYPES_VERSION ? working : opened();
        if (request.getHeader().getFromEtcd()) {
            return EtcdRules.refusal(state, request, batch::leaseKeysByPage);
        }
        Caller caller = Caller.of(request.getHeader());
        Need need = EntryRules.need(request);
        return version >= DECISION_VERSION
                ? Decision.refusal(state, caller, need, batch::leaseKeysByPage)
                : FirstDecision.refusal(state, caller, need, batch::leaseKeysByPage);
    }

    private AuthState opened() {
        if (opened == null) {
            opened = working.withUnknownTypesOpen();
        }
        return opened;
    }

    private void change(AuthState next) {
        if (next != working) {
            working = next;
            opened = null;
        }
    }

    /**
     * Applies {@code request}; empty if it does not concern users and roles.
     *
     * @param index of the entry
     * @param effects gets the actions to run once the batch is visible
     */
    public Optional<AuthOutcome> apply(ApplyBatch batch, InternalRaftRequest request, long index,
            List<Runnable> effects) {
        return AuthCommands.apply(working, request).map(outcome -> switch (outcome) {
            case AuthOutcome.Refused refused -> refused;
            case AuthOutcome.Done done -> {
                log(request, done.state(), effects);
                write(batch, done.state());
                change(done.state());
                notifyObservers(request, index, effects);
                yield request.hasAuthenticate()
                        ? new AuthOutcome.Done(working, AuthenticateResponse.newBuilder()
                                .setToken(Long.toString(index)).build())
                        : done;
            }
        });
    }

    private void log(InternalRaftRequest request, AuthState next, List<Runnable> effects) {
        Future<?> start = loggedStart;
        if (start != null && next != working) {
            AuthLog log = new AuthLog(working, next, start.state() != Future.State.SUCCESS);
            effects.add(() -> log.write(request));
        }
    }

    /* Compares the two states, instead of relying on each command to name its changes: so no change is missed. */
    private void write(ApplyBatch batch, AuthState next) {
        if (next == working) {
            return;
        }
        batch.putMeta(STATE, stateRow(next.enabled(), next.revision()));
        write(batch, USER, working.users(), next.users());
        write(batch, ROLE, working.roles(), next.roles());
    }

    /** Whether {@code view} has a role whose name begins with {@code prefix}. Any thread that may block. */
    public static boolean hasRoleWithPrefix(ReadView view, String prefix) {
        return !view.metaByPrefix(ROLE.concat(ByteString.copyFromUtf8(prefix))).isEmpty();
    }

    /** The stored form of the two settings: whether authentication is enabled, and the revision. */
    static ByteString stateRow(boolean enabled, long revision) {
        return ByteString.copyFrom(ByteBuffer.allocate(2 + Long.BYTES).put(FORMAT)
                .put((byte) (enabled ? 1 : 0)).putLong(revision).flip());
    }

    private static void write(ApplyBatch batch, ByteString prefix,
            Map<String, ? extends MessageLite> before,
            Map<String, ? extends MessageLite> after) {
        after.forEach((name, value) -> {
            if (!value.equals(before.get(name))) {
                batch.putMeta(prefix.concat(ByteString.copyFromUtf8(name)), value.toByteString());
            }
        });
        before.keySet().stream().filter(name -> !after.containsKey(name)).forEach(
                name -> batch.deleteMeta(prefix.concat(ByteString.copyFromUtf8(name))));
    }

    private void notifyObservers(InternalRaftRequest request, long index, List<Runnable> effects) {
        if (request.hasAuthenticate()) {
            InternalAuthenticateRequest made = request.getAuthenticate();
            effects.add(() -> observers.forEach(one -> one.authenticated(made.getName(),
                    made.getSimpleToken(), index)));
        } else if (request.hasAuthUserDelete()) {
            endSessions(request.getAuthUserDelete().getName(), effects);
        } else if (request.hasAuthUserChangePassword()) {
            endSessions(request.getAuthUserChangePassword().getName(), effects);
        } else if (request.hasAuthDisable() || request.hasStandby()) {
            effects.add(() -> observers.forEach(AuthObserver::allSessionsEnded));
        }
    }

    /* Ends the tokens at once, so that they cannot read what the batch writes next. The effect ends those of the batch's earlier logins. */
    private void endSessions(String user, List<Runnable> effects) {
        Runnable end = () -> observers.forEach(one -> one.sessionsEnded(user));
        end.run();
        effects.add(end);
    }

    /** Makes the applied changes effective. Called before the batch becomes visible. */
    public void publish() {
        if (published != working) {
            published = working;
            changeListeners.forEach(Runnable::run);
        }
    }
}
