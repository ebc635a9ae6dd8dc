// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.auth.Role;
import io.jangada.api.etcd.AlarmMember;
import io.jangada.api.etcd.AlarmRequest;
import io.jangada.api.etcd.AlarmRequest.AlarmAction;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthRoleGetRequest;
import io.jangada.api.etcd.AuthRoleListRequest;
import io.jangada.api.etcd.AuthUserListRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.StatusRequest;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.api.internal.StandbyChange;
import io.jangada.api.internal.StandbyGrpc;
import io.jangada.api.internal.StandbyQuery;
import io.jangada.api.internal.StandbyState;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A cluster, with a connection to one of its members. For one thread. */
public final class Side {
    /** As the key and the end of a range: all keys. */
    public static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
    /** Nothing limits this role. */
    public static final String ROOT = "root";
    /** A token lasts five minutes by default (etcd: simpleTokenTTLDefault, DefaultTTL), and a snapshot or a fill can take longer. */
    private static final Duration LOGIN_AGE_MAX = Duration.ofMinutes(1);

    private final String name;
    private final EtcdClient client;
    private final LongSupplier nanos;
    /** The voters that answered at the last connection, and follow the leader of {@link #member}. */
    private List<Login> members = List.of();
    /** All voters that answered, whichever leader they follow. */
    private List<Login> answered = List.of();
    /** By endpoint: one line for each voter that follows another leader. */
    private Map<String, String> splitWarnings = Map.of();

    /** The one of them that gets the calls; null before the first connection. */
    private @Nullable Login member;

    /** Stands for this connection among the {@link #runs}. */
    private long connectionRun;
    /** Empty until somebody asks. */
    private Set<Long> runs = Set.of();

    private boolean isJangada;
    private long knownCompactRevision = 1;
    private ByteString probeKey = ZERO;
    private boolean needsRoot = true;

    public Side(String name, EtcdClient client, LongSupplier nanos) {
        this.name = name;
        this.client = client;
        this.nanos = nanos;
    }

    /** The same cluster, for another thread to connect to. */
    public Side copy() {
        return with(client);
    }

    /** The same connections, for another thread. */
    public Side fork() {
        Side fork = copy();
        fork.members = members;
        fork.answered = answered;
        fork.splitWarnings = splitWarnings;
        fork.member = member;
        fork.connectionRun = connectionRun;
        fork.runs = runs;
        fork.isJangada = isJangada;
        return fork;
    }

    /** One {@link #fork} for each member that answered at the last connection. */
    public List<Side> forkAtEachMember() {
        return members.stream().map(this::forkAt).toList();
    }

    private Side forkAt(Login login) {
        Side there = fork();
        there.member = login;
        return there;
    }

    public Side with(EtcdClient other) {
        return new Side(name, other, nanos);
    }

    public EtcdClient client() {
        return client;
    }

    /**
     * Logs in at the leader or, if the endpoints lack it, at a member that has one. The cluster may have been restored since the last
     * connection, so a command must prove its history again.
     */
    public void connect() {
        List<Login> voters = logInAtVoters();
        member = Collections.max(voters, Comparator.comparing(Login::leads));
        keepFollowersOf(member.status().getLeader(), voters);
        connectionRun = UUID.randomUUID().getLeastSignificantBits();
        runs = Set.of();
        knownCompactRevision = 1;
        isJangada = Calls.unless(Status.Code.UNIMPLEMENTED,
                () -> needsRoot
                        ? standby()
                        : Calls.unless(Status.Code.PERMISSION_DENIED, this::standby))
                .isPresent();
    }

    /* Throws if no voter answers. */
    private List<Login> logInAtVoters() {
        client.connectAgain();
        List<Login> found = new ArrayList<>();
        List<StatusRuntimeException> failures = new ArrayList<>();
        for (String endpoint : client.endpoints()) {
            try {
                Login.at(name, client, endpoint, new OneConnection(), nanos.getAsLong())
                        .ifPresent(found::add);
            } catch (StatusRuntimeException failed) {
                failures.add(failed);
            }
        }
        requireOneCluster(found);
        found.removeIf(one -> one.status().getIsLearner());
        if (found.isEmpty()) {
            throw failures.isEmpty() ? silence() : failures.getLast();
        }
        return found;
    }

    /* Both halves of a split cluster have the same ID, but each has its own history. */
    private void keepFollowersOf(long leader, List<Login> voters) {
        answered = List.copyOf(voters);
        String own = member().endpoint();
        Map<Boolean, List<Login>> byLeader = voters.stream().collect(Collectors.partitioningBy(
                one -> one.status().getLeader() == leader || one.endpoint().equals(own)));
        members = byLeader.getOrDefault(true, List.of());
        splitWarnings = byLeader.getOrDefault(false, List.of()).stream()
                .collect(Collectors.toMap(Login::endpoint,
                        one -> "warning: ignoring " + one.endpoint() + ", which follows the leader "
                                + GoText.id(one.status().getLeader()) + ", because " + own
                                + " follows the leader " + GoText.id(leader) + ". Unless the "
                                + name
                                + " has just held an election, it is split into two clusters."
                                + " Stop the one that you do not want to keep",
                        (first, _) -> first, LinkedHashMap::new));
    }

    /** Throws if two endpoints have one member ID, but different runs. One of them then runs on a copy of the other's disk. */
    public void requireOneProcessPerMember() {
        Map<Long, Login> first = new HashMap<>();
        for (Login one : answered) {
            long id = one.status().getHeader().getMemberId();
            Login twin = first.putIfAbsent(id, one);
            if (twin != null
                    && Stream.of(twin, one).flatMap(login -> runAt(login).stream()).distinct()
                            .count() > 1) {
                throw Calls.notYet(twin.endpoint() + " and " + one.endpoint()
                        + " are two processes with the member ID " + GoText.id(id)
                        + ", so one runs on a copy of the other's disk. Stop the copy, or remove it from --endpoints");
            }
        }
    }

    /** Whether the voters that answered follow different leaders: after a split brain, or for a moment after an election. */
    public boolean hasSeveralLeaders() {
        return answered.stream().mapToLong(one -> one.status().getLeader()).filter(id -> id != 0)
                .distinct().count() > 1;
    }

    /** Turns to the leader of a member that has one of the {@code known} runs. Earlier lists win. Throws if no member has one. */
    public void stayWith(List<List<Long>> known) {
        Map<Long, Login> byRun = new HashMap<>();
        answered.stream().filter(one -> one.status().getLeader() != 0)
                .forEach(one -> runAt(one).ifPresent(run -> byRun.put(run, one)));
        long leader = known.stream().flatMap(List::stream).filter(byRun::containsKey).findFirst()
                .map(byRun::get)
                .orElseThrow(() -> Calls.notYet("the members of the " + name
                        + " follow different leaders, and none has run since the backup's end. Unless an"
                        + " election has just ended, list only the cluster that you want to keep in --endpoints"))
                .status().getLeader();
        member = answered.stream().filter(one -> one.status().getLeader() == leader)
                .max(Comparator.comparing(Login::leads)).orElseThrow();
        keepFollowersOf(leader, answered);
        runs = Set.of();
    }

    private Optional<Long> runAt(Login login) {
        return forkAt(login).run();
    }

    /** The lines about the voters that this object ignores, because they follow another leader. */
    public List<String> splitWarnings() {
        return List.copyOf(splitWarnings.values());
    }

    private void requireOneCluster(List<Login> found) {
        if (found.stream().mapToLong(Login::clusterId).distinct().count() > 1) {
            throw CommandFailure.error("the endpoints of the "
                    + name + " belong to different clusters: " + found.stream()
                            .map(one -> one.endpoint() + " is in cluster "
                                    + GoText.id(one.clusterId()))
                            .collect(Collectors.joining(", "))
                    + ". Check the endpoints, and the members' --initial-cluster");
        }
    }

    private StatusRuntimeException silence() {
        List<String> reasons = client.unreachable();
        String waited = client.endpoints().isEmpty()
                ? "its endpoints are unknown"
                : "no voting member at " + endpoints() + " responded within --dial-timeout";
        return Calls.notYet("no member of the " + name + " responds: "
                + (reasons.isEmpty() ? waited : String.join("; ", reasons)));
    }

    /** Gets a new token on the same connection. */
    public void logIn() {
        logIn(member().connection());
    }

    /** Replaces only the connection to the present member. For calls that would do no harm to a restored cluster. */
    public void reconnectToMember() {
        client.connectAgain();
        logIn(new OneConnection());
    }

    private void logIn(OneConnection connection) {
        member = Login.at(name, client, member().endpoint(), connection, nanos.getAsLong())
                .orElseThrow(() -> Calls
                        .notYet("the " + name + " does not respond at " + member().endpoint()));
    }

    /** Sends the next calls to the member {@code id}, if it answered at the last connection. */
    public void prefer(long id) {
        member = members.stream().filter(one -> one.status().getHeader().getMemberId() == id)
                .findFirst().orElse(member());
        logIn();
    }

    /** The same cluster at a member that does not lead, if there is one: for work that holds a member up. */
    public Side atFollower() {
        return atOtherMembers().stream().filter(one -> !one.member().leads()).findFirst()
                .orElse(this);
    }

    /** The same cluster at each other member that has answered since the last connection. */
    public List<Side> atOtherMembers() {
        List<Side> others = new ArrayList<>();
        for (Login one : members) {
            if (!one.endpoint().equals(member().endpoint())) {
                Side other = copy();
                other.member = one;
                other.isJangada = isJangada;
                Calls.unless(Status.Code.UNAVAILABLE, () -> {
                    other.logIn();
                    return other;
                }).ifPresent(others::add);
            }
        }
        return others;
    }

    /** A number for each member that changes when it starts again, and one for this connection. */
    public Set<Long> runs() {
        if (runs.isEmpty()) {
            Set<Long> found = new HashSet<>(Set.of(connectionRun));
            run().ifPresent(found::add);
            atOtherMembers().forEach(other -> other.run().ifPresent(found::add));
            revision(); // The metrics came by other connections. This fails if the cluster was replaced meanwhile.
            runs = Set.copyOf(found);
        }
        return runs;
    }

    private Optional<Long> run() {
        try {
            return Optional.of(isJangada ? standby().getRun() : 0).filter(run -> run != 0)
                    .or(() -> metrics().flatMap(all -> all.sum("process_start_time_seconds"))
                            .map(start -> Double.doubleToLongBits(start)
                                    ^ status().getHeader().getMemberId()));
        } catch (StatusRuntimeException _) {
            return Optional.empty(); // One member that lags must not stop the move.
        }
    }

    /** Learns the {@link #runs} of the members that have restarted, so that a proof outlasts a rolling restart. */
    public void findRestartedMembers() {
        long leader = freshStatus().getLeader();
        if (members.size() < client.endpoints().size()
                || !members.stream().allMatch(one -> one.stillFollows(leader))) {
            List<Login> voters = logInAtVoters();
            revision(); // The old connection still has a quorum, so nobody has restored the cluster.
            keepFollowersOf(freshStatus().getLeader(), voters);
            runs = Set.of(); // The connection keeps its number. A new one would cost an idle backup a file each time.
        }
    }

    /** Whether one of these earlier {@link #runs} seems to go on. A proxy or a VM's snapshot can hide a restart. */
    public boolean hasRunSince(Collection<Long> earlier) {
        return !Collections.disjoint(runs(), earlier);
    }

    /** Whether these earlier {@link #runs} are of the present connection. */
    public boolean isConnectedSince(Collection<Long> earlier) {
        return earlier.contains(connectionRun);
    }

    /** The endpoints of the voters that answered at the last connection, and followed the same leader. */
    public List<String> answeringEndpoints() {
        return members.stream().map(Login::endpoint).toList();
    }

    /** The endpoints at which no voter answered at the last connection. */
    public List<String> silentEndpoints() {
        return client.endpoints().stream().filter(
                one -> !answeringEndpoints().contains(one) && !splitWarnings.containsKey(one))
                .toList();
    }

    /** The same cluster at one of the {@link #answeringEndpoints}, with a new token on the same connection. */
    Side at(String endpoint) {
        Side there = fork();
        there.member = members.stream().filter(one -> one.endpoint().equals(endpoint)).findFirst()
                .orElseThrow();
        there.logIn();
        return there;
    }

    /** Where the calls go. */
    String endpoint() {
        return member().endpoint();
    }

    private Login member() {
        return Objects.requireNonNull(member,
                "internal error: not connected to a member: call connect() first");
    }

    public String name() {
        return name;
    }

    /** As in the flag. */
    public String endpoints() {
        return String.join(",", client.endpoints());
    }

    public String product() {
        return isJangada ? "Jangada" : "etcd " + status().getVersion();
    }

    /** The connection for the next calls. Logs in again if the token is old. */
    public Channel channel() {
        if (nanos.getAsLong() - member().nanos() > LOGIN_AGE_MAX.toNanos()) {
            logIn();
        }
        return member().channel();
    }

    public AuthGrpc.AuthBlockingStub auth() {
        return AuthGrpc.newBlockingStub(channel());
    }

    public List<String> userNames() {
        return auth().userList(AuthUserListRequest.getDefaultInstance()).getUsersList();
    }

    public List<String> roleNames() {
        return auth().roleList(AuthRoleListRequest.getDefaultInstance()).getRolesList();
    }

    public Role role(String role) {
        return Role.newBuilder().setName(ByteString.copyFromUtf8(role))
                .addAllKeyPermission(
                        auth().roleGet(AuthRoleGetRequest.newBuilder().setRole(role).build())
                                .getPermList())
                .build();
    }

    /** The member's status at the last log-in. */
    public StatusResponse status() {
        return member().status();
    }

    /** The member's status now. */
    public StatusResponse freshStatus() {
        return MaintenanceGrpc.newBlockingStub(channel())
                .status(StatusRequest.getDefaultInstance());
    }

    public long clusterId() {
        return member().clusterId();
    }

    /** Whether the cluster can be a standby. An earlier release of Jangada cannot, and counts as etcd. */
    public boolean isJangada() {
        return isJangada;
    }

    public boolean isEtcd34() {
        return status().getVersion().startsWith("3.4.");
    }

    public Optional<MemberMetrics> metrics() {
        return client.metrics(member().endpoint()).map(MemberMetrics::new);
    }

    /** The value of a metric without labels; empty if the member does not tell it. */
    public Optional<Long> metric(String metric) {
        return metrics().flatMap(all -> all.sum(metric)).map(Double::longValue);
    }

    public RangeResponse range(RangeRequest.Builder request) {
        return KVGrpc.newBlockingStub(channel()).range(request.build());
    }

    /** Lets this object connect and find revisions for any user who may read {@code key}. */
    public void workWithoutRoot(ByteString key) {
        probeKey = key;
        needsRoot = false;
    }

    /** The current revision. This read is linearizable, so the member's other answers are at least as new afterwards. */
    public long revision() {
        return range(RangeRequest.newBuilder().setKey(probeKey).setCountOnly(true)).getHeader()
                .getRevision();
    }

    /** The oldest revision that is not compacted. No cheap call tells it, so this searches for it. */
    public long compactRevision() {
        long high = revision();
        long low = Math.min(knownCompactRevision, high);
        // The reads are linearizable, because etcd's grpc-proxy answers serializable ones from its cache.
        for (long probe = low; low < high; probe = low + (high - low) / 2) {
            RangeRequest.Builder read = RangeRequest.newBuilder().setKey(probeKey)
                    .setCountOnly(true)
                    .setRevision(probe);
            if (Calls.unless(Status.Code.OUT_OF_RANGE, () -> range(read)).isPresent()) {
                high = probe;
            } else {
                low = probe + 1;
            }
        }
        knownCompactRevision = low;
        return low;
    }

    /** The raised alarms. The question goes through the cluster's log. */
    public List<AlarmMember> alarms() {
        return alarm(AlarmAction.GET, AlarmMember.getDefaultInstance());
    }

    public List<AlarmMember> alarm(AlarmAction action, AlarmMember alarm) {
        return MaintenanceGrpc.newBlockingStub(channel()).alarm(
                AlarmRequest.newBuilder().setAction(action).setAlarm(alarm.getAlarm())
                        .setMemberID(alarm.getMemberID()).build())
                .getAlarmsList();
    }

    /** The ID of the cluster of which this one is a standby; 0 for none, and for etcd. */
    public long followed() {
        return isJangada ? standby().getRecord().getSource() : 0;
    }

    public StandbyState standby() {
        return StandbyGrpc.newBlockingStub(channel()).get(StandbyQuery.getDefaultInstance());
    }

    public StandbyState change(StandbyChange.Builder change) {
        StandbyState state = StandbyGrpc.newBlockingStub(channel()).change(change.build());
        if (!state.getRefusal().isEmpty()) {
            throw Calls.failure(Status.FAILED_PRECONDITION,
                    "the " + name + " refused the migration request: " + state.getRefusal());
        }
        return state;
    }
}
