// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.workload;

import static java.util.Objects.requireNonNull;

import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthRoleAddRequest;
import io.jangada.api.etcd.AuthUserListRequest;
import io.jangada.api.etcd.HashRequest;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.checker.history.Bytes;
import io.jangada.checker.history.Event;
import io.jangada.checker.history.HistoryBuilder;
import io.jangada.checker.history.KeyRange;
import io.jangada.checker.history.Request;
import io.jangada.checker.history.Response;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.simulation.internal.client.ApiRequest;
import io.jangada.simulation.internal.client.Client;
import io.jangada.simulation.internal.client.RandomRequests;
import io.jangada.simulation.internal.client.Recorder;
import io.jangada.simulation.internal.kit.Stage;
import io.jangada.simulation.internal.seed.Chance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Starts the applications of one cluster, and knows which of them have not finished. */
public final class Workloads {
    private static final String USER = "app";
    private static final String ROOT = "root";
    private static final int KEY_COUNT = 6;
    private static final Duration THINK_MAX = Duration.ofMillis(60);

    private final Stage stage;
    private final Chance chance;
    private final Recorder recorder;
    private final List<Client> clients = new ArrayList<>();
    private final List<String> unfinished = new ArrayList<>();
    private final Setup setup;
    private @Nullable Watcher mirror;

    private enum Kind {
        SMALL_REQUESTS, BATCHES, LISTS, FAN_OUT, LEASE, CONTEST, GUEST, LEARNER, INSPECTION, FORBIDDEN, MISTAKES, RENEWALS, TENANT, IDLE_TOKEN, TRUNCATED_TOKEN, FLOOD
    }

    /** The clients record their operations in {@code history}. */
    public Workloads(Stage stage, Setup setup, HistoryBuilder history) {
        this.setup = setup;
        this.stage = stage;
        chance = stage.chance();
        recorder = new Recorder(stage, history);
    }

    /** Turns authentication on. The cluster must be healthy. */
    public void enableAuth() {
        start("AUTH", new Administration(script(ROOT)).enableAuth(USER));
    }

    /** Turns authentication off, after the last application. */
    public void disableAuth() {
        start("AUTH", new Administration(script(ROOT)).disableAuth());
    }

    /** Checks the limit behind the run's shortage. The cluster must be healthy and idle, with authentication off. */
    public void reachLimit() {
        start("LIMIT", switch (setup.shortage()) {
            case NONE -> Runnable::run;
            case SPACE -> new FullDatabase(script(ROOT)).job();
            case RATE -> new Burst(script(USER))::start;
            case MEMORY -> new Flood(script(USER))
                    .among(Stream.generate(() -> script(USER)).limit(3).toList());
        });
    }

    /** Fills the cluster as a standby, and opens it. The cluster must be healthy and empty. */
    public void migrate() {
        start("MIGRATION", new Migration(script(ROOT)).job());
    }

    /** Raises an alarm for {@code member} and disarms it, or asks for that member as the leader. Either may fail calls. */
    public void intervene(long member) {
        Administration operator = new Administration(script(ROOT));
        start("INTERVENTION",
                chance.once(2) ? operator.testAlarm(member) : operator.moveLeader(member));
    }

    /** Watches all keys. The events tell the checker the order of the writes that have no response. */
    public void beginMirror() {
        mirror = new Watcher(script(ROOT), KeyRange.all());
        start("MIRROR", mirror::create);
    }

    /** Lets the watcher of all keys catch up and end. */
    public void finishMirror() {
        start("MIRROR", requireNonNull(mirror)::finish);
    }

    /** Starts a client with small requests, and a few random applications. */
    public void startSome() {
        start(Kind.SMALL_REQUESTS.name(), job(Kind.SMALL_REQUESTS));
        for (int left = chance.between(1, 3); left > 0; left--) {
            Kind kind = chance.oneOf(Stream.of(Kind.values()).filter(this::fitsSetup).toList());
            start(kind.name(), job(kind));
        }
    }

    /** Starts a user whose permissions change, and returns the number of its client. Authentication must be on. */
    public long startTenant() {
        start(Kind.TENANT.name(), job(Kind.TENANT));
        return clients.getLast().id();
    }

    private boolean fitsSetup(Kind kind) {
        return switch (kind) {
            case TENANT, TRUNCATED_TOKEN -> setup.hasAuth();
            case IDLE_TOKEN -> setup.hasAuth() && setup.tokenTtl().equals(Setup.SHORT_TOKEN_TTL);
            case FLOOD -> setup.shortage() == Shortage.MEMORY;
            default -> true;
        };
    }

    /** The names of the applications that still run. */
    public List<String> unfinished() {
        return List.copyOf(unfinished);
    }

    /** Closes the connections of all clients so far. */
    public void disconnect() {
        clients.forEach(client -> stage.later(Duration.ZERO, client::close));
    }

    void start(String kind, Job job) {
        String name = kind + " of client " + clients.size();
        stage.tell(name + " begins");
        unfinished.add(name);
        stage.later(Duration.ZERO, () -> job.start(() -> unfinished.remove(name)));
    }

    Script script(String user) {
        clients.add(new Client(stage, clients.size() + 1, user));
        return new Script(stage, recorder, clients.getLast());
    }

    private Script application() {
        Script script = script(USER);
        if (chance.once(3)) {
            script.client().becomeImpatient();
        }
        return script;
    }

    private Job job(Kind kind) {
        return switch (kind) {
            case SMALL_REQUESTS -> smallRequests(application());
            case BATCHES -> batches(application());
            case LISTS -> Lists.of(application());
            case FAN_OUT -> fanOut(script(USER), script(ROOT));
            case LEASE -> LeaseHolder.of(script(USER));
            case CONTEST -> {
                Contest contest = new Contest("lock" + clients.size());
                yield contest.enter(application()).copies(2).beside(contest.enter(application()))
                        .beside(contest.observe(script(USER)));
            }
            case GUEST -> new Administration(script(ROOT)).hostGuest(setup.hasAuth());
            case LEARNER -> new Administration(script(ROOT)).tryLearner();
            case FORBIDDEN ->
                forbidden(script(USER).expectingIf(setup.hasAuth(), EtcdError.PERMISSION_DENIED));
            case INSPECTION -> new Administration(script(ROOT)).inspect(setup.hasAuth());
            case MISTAKES -> mistakes(script(ROOT));
            case RENEWALS -> Renewals.of(script(USER));
            case TENANT -> tenant(script(ROOT), script("tenant" + clients.size()));
            case IDLE_TOKEN -> new IdleToken(script(USER), setup)::start;
            case TRUNCATED_TOKEN -> Mistakes.truncatedToken(script(USER));
            case FLOOD -> flood(application());
        };
    }

    private Job mistakes(Script root) {
        Job nested = new NestedWrites(root)::start;
        return new Mistakes(root).some(setup.hasAuth()).then(nested.copies(4));
    }

    private static Job tenant(Script root, Script user) {
        return new Administration(root).addUser(user.client().user())
                .then(new Tenant(root, user).job()).then(new RevokedWatch(root, user)::start);
    }

    /** The member sheds the other calls of the same connection too, wherever they are. */
    private Job flood(Script script) {
        return chance.oneOf(List.of(smallRequests(script), batches(script), Lists.of(script)))
                .beside(script.sleep(THINK_MAX.multipliedBy(5)).then(new Flood(script).job()));
    }

    private Job smallRequests(Script script) {
        var requests = new RandomRequests(chance, script.client().id(), KEY_COUNT,
                Script.under("key"));
        Job one = done -> {
            Request request = requests.next();
            boolean needsRoot = setup.hasAuth() && request instanceof Request.Compact;
            script.expectingIf(needsRoot, EtcdError.PERMISSION_DENIED).send(request, response -> {
                requests.learn(response);
                done.run();
            });
        };
        return one.then(script.sleep(THINK_MAX)).times(chance.between(4, 12)).copies(2);
    }

    /** Uses a key outside the user's permission, and then a method that needs root. */
    private Job forbidden(Script script) {
        Request.Put put = script.put("Secret", 0, 0);
        Request.Op op = chance.oneOf(List.of(put, new Request.Range(put.key()),
                new Request.DeleteRange(KeyRange.of(put.key()), true)));
        Request request = chance.once(2) ? op : new Request.Txn(List.of(), List.of(), List.of(op));
        Job key = done -> script.send(request, response -> {
            if (setup.hasAuth() && response instanceof Response.Done) {
                throw stage.broken("a user needs a permission", USER + " has sent " + request);
            }
            done.run();
        });
        return setup.hasAuth() ? key.then(done -> actAsRoot(script, done)) : key;
    }

    /* After trouble, a member may not yet know that authentication is on. */
    private void actAsRoot(Script script, Runnable done) {
        long callNanos = stage.nanos();
        ApiRequest<?, ?> request = chance.oneOf(List.<ApiRequest<?, ?>>of(
                new ApiRequest<>(AuthGrpc.getUserListMethod(),
                        AuthUserListRequest.getDefaultInstance()),
                new ApiRequest<>(MaintenanceGrpc.getHashMethod(), HashRequest.getDefaultInstance()),
                new ApiRequest<>(AuthGrpc.getRoleAddMethod(),
                        AuthRoleAddRequest.newBuilder().setName("own").build())));
        request.send(script.client(), reply -> {
            if (reply.isOk() && stage.troubleSince(callNanos) == Stage.Trouble.NONE) {
                throw stage.broken("a user needs a permission",
                        USER + " has called " + request.method().getBareMethodName());
            }
            done.run();
        });
    }

    /** Sends by the clock. So a batch may arrive while a member still waits for earlier ones that it has lost. */
    private Job batches(Script script) {
        Job batch = script.send(() -> script.batch("batch/", 128, 0, 0));
        Job late = done -> stage.later(Duration.ofMillis(1_500), () -> batch.start(done));
        return batch.times(2).copies(2).beside(late);
    }

    /** Several agents watch one key. A job writes a large value to it, and compacts right behind that. */
    private Job fanOut(Script agents, Script writer) {
        Job compact = done -> writer.send(writer.put("done", 0, 0), written -> writer
                .send(() -> new Request.Compact(Math.max(1, written.revision()))).start(done));
        Job publish = writer.sleep(THINK_MAX)
                .then(writer.send(() -> writer.put("config", 60_000, 0))).then(compact).times(2);
        return done -> {
            List<Watcher> watchers = Stream
                    .generate(() -> new Watcher(agents, KeyRange.of(Bytes.utf8("config")),
                            chance.once(8)
                                    ? Set.of(chance.oneOf(List.of(Event.Kind.values())))
                                    : Set.of()))
                    .limit(chance.between(2, 10)).toList();
            watchers.forEach(Watcher::begin);
            publish.then(Job.all(watchers.stream().<Job>map(watcher -> watcher::finish).toList()))
                    .start(done);
        };
    }
}
