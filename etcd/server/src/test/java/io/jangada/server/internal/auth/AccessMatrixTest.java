// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.jangada.api.etcd.AlarmRequest;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthRoleGetRequest;
import io.jangada.api.etcd.AuthUserGetRequest;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.mvcc.KeyRange;
import io.jangada.server.internal.admission.FakeCall;
import io.jangada.server.internal.auth.Need.Mode;
import io.jangada.server.internal.auth.Places.Place;
import io.jangada.server.internal.auth.Places.Shape;
import io.jangada.server.internal.error.EtcdError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the guard's answer for every method, every kind of caller, and keys in every place of a request. The expected answers are written
 * down here a second time, as tables and as a condition on single keys.
 */
final class AccessMatrixTest {
    /** Who may call a method whose request has no keys. The table is by method, and by request where that matters. */
    private enum Open {
        ALL, USERS, ROOT, BY_KEYS
    }

    private static final Map<String, Open> METHODS = new TreeMap<>();
    private static final List<String> TABLE = List.of(
            "KEYS  etcdserverpb.KV/ Range RangeStream Put DeleteRange Txn",
            "ROOT  etcdserverpb.KV/ Compact",
            "KEYS  etcdserverpb.Watch/ Watch",
            "USERS etcdserverpb.Lease/ LeaseGrant LeaseLeases",
            "KEYS  etcdserverpb.Lease/ LeaseRevoke LeaseKeepAlive LeaseTimeToLive",
            "USERS etcdserverpb.Cluster/ MemberList",
            "ROOT  etcdserverpb.Cluster/ MemberAdd MemberRemove MemberUpdate MemberPromote",
            "USERS etcdserverpb.Maintenance/ Status Alarm",
            "ROOT  etcdserverpb.Maintenance/ Defragment Hash HashKV Snapshot MoveLeader Downgrade",
            "ALL   etcdserverpb.Auth/ Authenticate AuthStatus",
            "ROOT  etcdserverpb.Auth/ AuthEnable AuthDisable UserAdd UserGet UserList UserDelete",
            "ROOT  etcdserverpb.Auth/ UserChangePassword UserGrantRole UserRevokeRole",
            "ROOT  etcdserverpb.Auth/ RoleAdd RoleGet RoleList RoleDelete RoleGrantPermission",
            "ROOT  etcdserverpb.Auth/ RoleRevokePermission",
            "KEYS  v3lockpb.Lock/ Lock Unlock",
            "KEYS  v3electionpb.Election/ Campaign Proclaim Leader Observe Resign",
            "ALL   grpc.health.v1.Health/ Check List Watch");

    static {
        for (String row : TABLE) {
            String[] words = row.split(" +", -1);
            for (String method : List.of(words).subList(2, words.length)) {
                METHODS.put(words[1] + method,
                        words[0].equals("KEYS") ? Open.BY_KEYS : Open.valueOf(words[0]));
            }
        }
    }

    /** The kinds of callers. */
    enum Principal {
        NONE, GARBAGE, EXPIRED, WRONG_ROLE, RIGHT_ROLE, ROOT, CERTIFICATE, CERTIFICATE_OF_NOBODY
    }

    private final AccessFixture fixture = new AccessFixture();
    private static final Map<String, Boolean> SPECIFIED = new HashMap<>();

    @AfterEach
    void close() {
        fixture.close();
    }

    private Metadata headers(Principal principal) {
        fixture.commonName = Optional.empty();
        return switch (principal) {
            case NONE -> new Metadata();
            case GARBAGE -> AccessFixture.headers("made-up.1");
            case EXPIRED -> {
                String token = fixture.token("root");
                fixture.nowNanos += AccessFixture.TTL.toNanos();
                yield AccessFixture.headers(token);
            }
            case WRONG_ROLE -> AccessFixture.headers(fixture.token("o"));
            case RIGHT_ROLE -> AccessFixture.headers(fixture.token("u"));
            case ROOT -> AccessFixture.headers(fixture.token("root"));
            case CERTIFICATE -> {
                fixture.commonName = Optional.of("u");
                yield new Metadata();
            }
            case CERTIFICATE_OF_NOBODY -> {
                fixture.commonName = Optional.of("nobody");
                yield new Metadata();
            }
        };
    }

    /** The error for a caller without valid credentials; empty for all others. */
    private static Optional<EtcdError> stranger(Principal principal) {
        return switch (principal) {
            case NONE -> Optional.of(EtcdError.USER_EMPTY);
            case GARBAGE, EXPIRED -> Optional.of(EtcdError.INVALID_AUTH_TOKEN);
            // A monitoring system may have a certificate whose name is not a user.
            case WRONG_ROLE, RIGHT_ROLE, ROOT, CERTIFICATE, CERTIFICATE_OF_NOBODY ->
                Optional.empty();
        };
    }

    static Stream<MethodDescriptor<?, ?>> methods() {
        return RulesTest.SERVICES.stream().flatMap(service -> service.getMethods().stream());
    }

    @Test
    void tablesContainExactlyAllMethods() {
        assertThat(methods().map(MethodDescriptor::getFullMethodName).toList())
                .isSubsetOf(METHODS.keySet());
        Set<String> withPlaces = new HashSet<>();
        Places.all().forEach(place -> withPlaces.add(place.method()));
        assertThat(METHODS.entrySet().stream().filter(one -> one.getValue() == Open.BY_KEYS)
                .map(Map.Entry::getKey)).containsExactlyInAnyOrderElementsOf(withPlaces);
    }

    @ParameterizedTest
    @MethodSource("methods")
    void methodsWithoutKeysHaveTheRightCallers(MethodDescriptor<?, ?> method) {
        Open open = METHODS.getOrDefault(method.getFullMethodName(), Open.ROOT);
        if (open == Open.BY_KEYS) {
            return;
        }
        for (Principal principal : Principal.values()) {
            check(method, emptyRequest(method), principal, switch (open) {
                case ALL -> Optional.empty();
                case USERS -> stranger(principal);
                case ROOT, BY_KEYS -> root(principal);
            });
        }
    }

    private static Optional<EtcdError> root(Principal principal) {
        return stranger(principal).or(() -> switch (principal) {
            case ROOT -> Optional.empty();
            case CERTIFICATE_OF_NOBODY -> Optional.of(EtcdError.USER_NOT_FOUND);
            default -> Optional.of(EtcdError.PERMISSION_DENIED);
        });
    }

    @ParameterizedTest
    @MethodSource("methods")
    void allCallersMayDoEverythingWithoutAuth(MethodDescriptor<?, ?> method) {
        fixture.disable();
        for (Principal principal : Principal.values()) {
            check(method, emptyRequest(method), principal, Optional.empty());
        }
    }

    @ParameterizedTest
    @MethodSource("io.jangada.server.internal.auth.Places#all")
    void keysAreCheckedInEveryPlace(Place place) {
        MethodDescriptor<?, ?> method = methods()
                .filter(one -> one.getFullMethodName().equals(place.method())).findFirst()
                .orElseThrow();
        for (KeyRange keys : keysFor(place.shape())) {
            if (place.shape() == Shape.LEASE) {
                fixture.attach(keys.key());
            }
            Message request = place.request().apply(keys);
            KeyRange named = place.shape() == Shape.NAME
                    ? KeyRange.prefix(keys.key().concat(utf8("/")))
                    : keys;
            for (Principal principal : Principal.values()) {
                Optional<EtcdError> expected = stranger(principal).or(() -> switch (principal) {
                    case ROOT -> Optional.empty();
                    case RIGHT_ROLE, CERTIFICATE -> place.modes().stream()
                            .allMatch(mode -> specified(mode, named))
                                    ? Optional.empty()
                                    : Optional.of(EtcdError.PERMISSION_DENIED);
                    default -> Optional.of(EtcdError.PERMISSION_DENIED);
                });
                check(method, request, principal, expected);
            }
        }
    }

    /* Includes the keys of requests that name only a lease; a lease has only the keys of its own role. */
    private static List<KeyRange> keysFor(Shape shape) {
        List<KeyRange> keys = new ArrayList<>();
        switch (shape) {
            case RANGE -> {
                for (String pair : List.of("b d", "c e", "b f", "b g", "a c", "w wz", "wz x",
                        "w y", "rw ", "rw s", "c ", "w ", "a ", "f ", "x ", "own/a ", "own/ own0",
                        "own own1", "b \0", "\0 \0", "e\0 f", "e f\0")) {
                    String[] ends = pair.split(" ", -1);
                    keys.add(new KeyRange(utf8(ends[0]), utf8(ends[1])));
                }
            }
            case KEY, LEASE -> {
                for (String key : List.of("a", "b", "c", "d", "e", "f", "w", "wzz", "x", "rw",
                        "r", "rw\0", "own/", "own/z", "own0", "own")) {
                    keys.add(KeyRange.single(utf8(key)));
                }
            }
            case NAME -> {
                for (String name : List.of("own", "b", "e", "f", "w", "own/x", "a", "")) {
                    keys.add(KeyRange.single(utf8(name)));
                }
            }
        }
        return keys;
    }

    /* Decides for each key by conditions on the key, not by ranges. */
    private boolean specified(Mode mode, KeyRange range) {
        return SPECIFIED.computeIfAbsent(mode + " " + range, _ -> keyByKey(mode, range));
    }

    private static boolean keyByKey(Mode mode, KeyRange range) {
        return universe().stream().filter(range::contains).allMatch(key -> {
            String text = key.toStringUtf8();
            boolean isOwn = text.equals("rw") || text.startsWith("own/");
            return switch (mode) {
                case READ -> isOwn || "bcde".contains(text.substring(0, 1));
                case WRITE -> isOwn || text.startsWith("w");
            };
        });
    }

    private static final List<String> LETTERS = "\0/0abcdefrwxyz~".chars()
            .mapToObj(Character::toString).toList();
    private static final List<ByteString> UNIVERSE = universeOf();

    private static List<ByteString> universe() {
        return UNIVERSE;
    }

    private static List<ByteString> universeOf() {
        List<ByteString> all = new ArrayList<>();
        for (String stem : List.of("", "o", "ow", "own", "own/", "own0", "own1")) {
            for (String one : LETTERS) {
                all.add(utf8(stem + one));
                for (String two : LETTERS) {
                    all.add(utf8(stem + one + two));
                    for (String three : stem.isEmpty() ? LETTERS : List.<String>of()) {
                        all.add(utf8(stem + one + two + three));
                    }
                }
            }
            if (!stem.isEmpty()) {
                all.add(utf8(stem));
            }
        }
        return all;
    }

    @Test
    void userMayReadItselfAndItsOwnRoles() {
        MethodDescriptor<?, ?> user = AuthGrpc.getUserGetMethod();
        MethodDescriptor<?, ?> role = AuthGrpc.getRoleGetMethod();
        Message self = AuthUserGetRequest.newBuilder().setName("u").build();
        Message own = AuthRoleGetRequest.newBuilder().setRole("right").build();
        for (Principal principal : Principal.values()) {
            boolean isSelf = principal == Principal.RIGHT_ROLE
                    || principal == Principal.CERTIFICATE;
            Optional<EtcdError> expected = isSelf ? Optional.empty() : root(principal);
            check(user, self, principal, expected);
            check(role, own, principal, expected);
        }
    }

    @Test
    void usersMayReadAlarmsAndRootMayChangeThem() {
        MethodDescriptor<?, ?> alarm = MaintenanceGrpc.getAlarmMethod();
        for (Principal principal : Principal.values()) {
            for (AlarmRequest.AlarmAction action : List.of(AlarmRequest.AlarmAction.ACTIVATE,
                    AlarmRequest.AlarmAction.DEACTIVATE)) {
                check(alarm, AlarmRequest.newBuilder().setAction(action).build(), principal,
                        root(principal));
            }
        }
    }

    /** Checks one cell of the matrix. If the service itself reports refusals, it gets the request together with the refusal. */
    private void check(MethodDescriptor<?, ?> method, Message request, Principal principal,
            Optional<EtcdError> expected) {
        FakeCall<Message, Message> call = fixture.call(method, request, headers(principal));
        String cell = method.getFullMethodName() + " by " + principal + " with {" + request + "}";
        if (request instanceof WatchRequest) {
            assertThat(call.refusals).as(cell).containsExactly(expected);
            assertThat(call.closedWith).as(cell).isNull();
            return;
        }
        if (expected.isPresent()) {
            assertThat(call.closedWith).as(cell).isEqualTo(expected.get().status());
            assertThat(call.received).as(cell).isEmpty();
        } else {
            assertThat(call.closedWith).as(cell).isNull();
            assertThat(call.received).as(cell).containsExactly(request);
        }
    }

    private static Message emptyRequest(MethodDescriptor<?, ?> method) {
        Object prototype = ((MethodDescriptor.PrototypeMarshaller<?>) method.getRequestMarshaller())
                .getMessagePrototype();
        return (Message) Objects.requireNonNull(prototype);
    }

    private static ByteString utf8(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
