// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.google.common.collect.Sets;
import io.grpc.StatusRuntimeException;
import io.jangada.toolclient.fixture.OneMember;
import io.jangada.toolclient.reader.Side;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.function.Executable;

/** Runs any command in either direction, and harms the clusters, also between two calls of a switch. Clients write all the while. */
final class ErringOperator implements AutoCloseable {
    private static final int STEPS = 14;

    /** A command reads its result back in its last calls. A fault among them can outdate a true message. */
    private static final int READ_BACK_CALLS = 8;

    private static final List<String> WORDS = List.of("check", "follow", "follow", "switch",
            "switch", "switch --abort", "switch --abort",
            "switch --without-source", "switch --without-source, no --endpoints", "switch --force");

    final List<OneMember> both;
    final AcknowledgedWrites writes;

    private final SplittableRandom random;
    private final RandomRequests requests;
    private final Path folder;
    private final List<Object> story = new ArrayList<>();
    private final Map<OneMember, Backup> backups = new HashMap<>();

    /** By their target. */
    private final Map<OneMember, MoveCommand> followers = new HashMap<>();

    /** While the test holds it, the followers begin no call. */
    private final Object turn = new Object();

    /** The cluster that the clients point at. */
    private OneMember home;

    private int callsSinceFault;
    private boolean hasDestroyedOrOpenedBoth;

    private record Backup(Path file, Set<Integer> writes) {}

    ErringOperator(List<OneMember> both, SplittableRandom random, Path folder) {
        this.both = both;
        this.random = random;
        this.folder = folder;
        requests = new RandomRequests(random.split());
        writes = new AcknowledgedWrites(both);
        home = both.getFirst();
    }

    /** Some runs have only kills, so that no excuse holds in them. */
    void err() {
        boolean onlyKills = random.nextInt(4) == 0;
        if (random.nextBoolean()) {
            home.addUsers();
        }
        assertThat(accepts(home)).isTrue();
        for (int step = 0; step < STEPS; step++) {
            IntStream.range(0, random.nextInt(4)).forEach(_ -> write());
            OneMember any = both.get(random.nextInt(2));
            switch (random.nextInt(10)) {
                case 0, 1, 2, 3 -> {
                    startAll();
                    boolean follows = Optional.ofNullable(followers.get(other(home)))
                            .filter(MoveCommand::isRunning).isPresent();
                    runWithFault(follows ? "switch" : "follow", home, onlyKills);
                }
                case 4, 5, 6 -> runWithFault(
                        WORDS.get(random.nextInt(onlyKills ? 7 : WORDS.size())), any, onlyKills);
                case 7 -> stopFollower(any);
                default -> harm(any, onlyKills);
            }
            inTurn(() -> {
                writes.assertEachHasACopy();
                if (any.isUp() && (!backups.containsKey(any) || random.nextInt(4) == 0)
                        && !isFilling(any)) {
                    backUp(any).ifPresent(backup -> backups.put(any, backup));
                }
            });
        }
        startAll();
        both.forEach(this::stopFollower);
    }

    /* Empty if a follower's last call has changed the cluster meanwhile. */
    private Optional<Backup> backUp(OneMember member) {
        Set<Integer> before = writes.at(member);
        try {
            return Optional.of(new Backup(member.backUp(), before))
                    .filter(_ -> writes.at(member).equals(before));
        } catch (IOException | StatusRuntimeException _) {
            return Optional.empty();
        }
    }

    private void write() {
        inTurn(() -> {
            if (home.isUp() && Standing.record(home.side()).getSource() == 0) {
                writes.send(home, () -> requests.sendOne(home));
            }
        });
    }

    /** Tries a put, unless the cluster follows: an etcd without users would take it. */
    boolean accepts(OneMember member) {
        synchronized (turn) {
            Side side = member.side();
            return (side.isJangada() || !EtcdGuard.isMarked(side)) && writes.send(member,
                    () -> member.put("probe", Long.toString(random.nextLong())));
        }
    }

    private void harm(OneMember member, boolean onlyKills) {
        inTurn(() -> {
            writes.assertEachHasACopy();
            int kind = onlyKills || !member.isUp() ? 0 : random.nextInt(7);
            hasDestroyedOrOpenedBoth |= kind > 1;
            callsSinceFault = 0;
            if (kind < 2) {
                story.add("stop " + member);
                member.stop();
            } else if (kind < 4) {
                member.disarm();
                story.add("disarm " + member + "; a client writes: "
                        + (random.nextBoolean() && accepts(member)));
            } else if (kind == 4 || !backups.containsKey(member)) {
                story.add("empty " + member);
                member.empty();
                writes.replaced(member, Set.of());
            } else {
                restore(member, backups.get(member), random.nextInt(2) * 1_000L);
            }
        });
    }

    private void restore(OneMember member, Backup backup, long bump) throws IOException {
        story.add("restore " + member + " with a bump of " + bump);
        member.restore(backup.file(), bump);
        writes.replaced(member, backup.writes());
    }

    void restoreFromTheOther(OneMember member) {
        inTurn(() -> restore(member, backUp(other(member)).orElseThrow(), 0));
    }

    private void runWithFault(String words, OneMember source, boolean onlyKills) {
        if (words.equals("follow")) {
            follow(words, source, random.nextInt(4) == 0 ? random.nextInt(120) : Integer.MAX_VALUE);
            return;
        }
        hasDestroyedOrOpenedBoth |= words.contains("--without-source") || words.contains("--force");
        boolean countsInPause = words.equals("switch") && random.nextInt(4) > 0;
        AtomicInteger callsLeft = new AtomicInteger(random.nextInt(100));
        run(new MoveCommand(words, source, other(source), folder).waiting(Duration.ofMillis(400))
                .beforeCall(command -> {
                    if (!command.says("the target is open for writes")) {
                        callsSinceFault++;
                    }
                    if (random.nextInt(25) == 0) {
                        write();
                    }
                    if ((!countsInPause || command.says("stopping the writes"))
                            && callsLeft.getAndDecrement() == 0) {
                        if (random.nextBoolean()) {
                            command.kill();
                        } else {
                            harm(both.get(random.nextInt(2)), onlyKills);
                        }
                    }
                }));
    }

    MoveCommand run(String words, OneMember source) {
        return run(new MoveCommand(words, source, other(source), folder)
                .waiting(Duration.ofMillis(500)));
    }

    private MoveCommand run(MoveCommand command) {
        story.add(command);
        callsSinceFault = READ_BACK_CALLS;
        command.run();
        boolean opensTarget = command.says("the target is open for writes");
        if (opensTarget || command.says("the source is open")) {
            home = opensTarget ? command.target : command.source;
            if (callsSinceFault >= READ_BACK_CALLS) {
                inTurn(() -> assertIsTrue(command));
            }
        }
        return command;
    }

    private void assertIsTrue(MoveCommand command) {
        if (command.says("Next steps") && !command.says("keep the source's data")) {
            assertThat(Sets.difference(writes.at(command.source), writes.at(command.target)))
                    .as("writes that the switch has left behind").isEmpty();
        }
        if (command.says("Point the clients")) {
            assertThat(accepts(command.source)).as("the source accepts writes").isFalse();
        }
        boolean mayFollowByNow = Optional.ofNullable(followers.get(home))
                .filter(one -> one.says("state: READY")).isPresent()
                && hasDestroyedOrOpenedBoth && Standing.of(home.side()).follows();
        assertThat(mayFollowByNow || accepts(home)).as("%s accepts writes", home).isTrue();
    }

    /** Replaces the follower in this direction. The new one is killed after {@code callCount} calls. */
    MoveCommand follow(String words, OneMember source, int callCount) {
        stopFollower(other(source));
        AtomicInteger callsLeft = new AtomicInteger(callCount);
        MoveCommand follower = new MoveCommand(words, source, other(source), folder)
                .beforeCall(command -> {
                    synchronized (turn) {
                        if (callsLeft.getAndDecrement() == 0) {
                            command.kill();
                        }
                    }
                });
        story.add(follower);
        followers.put(other(source), follower);
        return follower.start();
    }

    private void stopFollower(OneMember target) {
        Optional.ofNullable(followers.remove(target)).ifPresent(MoveCommand::close);
    }

    private void startAll() {
        both.stream().filter(one -> !one.isUp()).forEach(one -> inTurn(() -> {
            story.add("start " + one);
            one.start();
        }));
    }

    private void inTurn(Executable step) {
        synchronized (turn) {
            assertDoesNotThrow(step);
        }
    }

    static boolean isFilling(OneMember member) {
        return Standing.of(member.side()).isFilling();
    }

    OneMember other(OneMember one) {
        return both.get(1 - both.indexOf(one));
    }

    boolean hasDestroyedOrOpenedBoth() {
        return hasDestroyedOrOpenedBoth;
    }

    @Override
    public void close() {
        both.forEach(this::stopFollower);
    }

    /** All steps, with the output of the commands. */
    @Override
    public String toString() {
        return story.stream().map(Object::toString).collect(Collectors.joining("\n"));
    }
}
