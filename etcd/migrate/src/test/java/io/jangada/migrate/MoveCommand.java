// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.jangada.harness.Polling;
import io.jangada.migrate.Switch.LeaseWait;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.fixture.OneMember;
import io.jangada.toolclient.fixture.Route;
import io.jangada.toolclient.fixture.TestClients;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.reader.Progress;
import io.jangada.toolclient.reader.Side;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** One run of {@code jangada migrate} in this JVM. The test can act before each of its calls, and kill it there. Thread-safe. */
final class MoveCommand implements AutoCloseable {
    private static final Duration PAUSE_MAX = Duration.ofSeconds(3);

    final OneMember source;
    final OneMember target;

    private final String words;
    private final Path tempDir;
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private volatile String sourceEndpoint;
    private volatile @Nullable Thread background;
    private volatile Consumer<MoveCommand> beforeCall = _ -> {};
    private volatile Duration patience = Polling.PATIENCE;
    private volatile LeaseWait leaseWait = LeaseWait.SKIP;
    private volatile @Nullable RuntimeException crash;
    private volatile @Nullable Follow follow;
    private volatile boolean isKilled;
    private volatile boolean hasSucceeded;

    /** No handler of the command catches this, so the command sends nothing more, as after {@code kill -9}. */
    private static final class Killed extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** @param words as in an advice, such as {@code switch --abort} */
    MoveCommand(String words, OneMember source, OneMember target, Path tempDir) {
        this.words = words;
        this.source = source;
        this.target = target;
        this.tempDir = tempDir;
        sourceEndpoint = source.endpoint();
    }

    /** Sets the way to the source. */
    MoveCommand through(Route route) {
        sourceEndpoint = route.endpoint();
        return this;
    }

    MoveCommand beforeCall(Consumer<MoveCommand> step) {
        beforeCall = step;
        return this;
    }

    /** Sets {@code --wait}. */
    MoveCommand waiting(Duration span) {
        patience = span;
        return this;
    }

    /** Leaves out {@code --skip-lease-wait}, which most tests need because their leases last an hour. */
    MoveCommand waitingForLeases() {
        leaseWait = LeaseWait.WAIT;
        return this;
    }

    MoveCommand run() {
        Thread own = Thread.currentThread();
        LongSupplier clock = () -> { // A side reads its clock before each call.
            if (Thread.currentThread().equals(own)) {
                Context.ROOT.run(() -> beforeCall.accept(this));
                if (isKilled) {
                    throw new Killed();
                }
            }
            return System.nanoTime();
        };
        try (EtcdClient from = TestClients.as("root", sourceEndpoint);
                EtcdClient to = TestClients.as("root", target.endpoint())) {
            Move move = Move.of(new Side("source", from, clock), new Side("target", to, clock),
                    tempDir, new Progress(lines::add));
            move.run(() -> run(move));
            hasSucceeded = true;
        } catch (CommandFailure failed) {
            lines.add("Error: " + failed.text());
        } catch (Killed _) {
            lines.add("killed");
        }
        return this;
    }

    private void run(Move move) {
        Switch change = new Switch(move, Collections.max(List.of(patience, PAUSE_MAX)), patience);
        switch (words) {
            case "check" -> lines.add("may begin: " + new Check(move).run(Duration.ofMillis(10)));
            case "switch", "switch --force" -> change.run(words.endsWith("force"), leaseWait);
            case "switch --abort" -> change.abort();
            case "switch --without-source" -> change.openWithoutSource();
            case "switch --without-source, no --endpoints" -> change.openWithoutRecordedSource();
            default -> {
                move.histories()
                        .trust(words.equals("follow")
                                ? 0
                                : Long.parseLong(words.replace("follow --trust-revision ", "")));
                follow = new Follow(move, Duration.ofSeconds(1), true);
                follow.run();
            }
        }
    }

    /** Runs the command on another thread, and returns once it follows, waits or has ended. */
    MoveCommand start() {
        background = Thread.ofPlatform().daemon().start(() -> {
            try {
                run();
            } catch (RuntimeException failed) {
                crash = failed;
            }
        });
        Polling.until(this::toString, Polling.PATIENCE,
                () -> !isRunning() || says("following from") || says("repoint now")
                        || says("trying again"));
        return this;
    }

    boolean isRunning() {
        return Optional.ofNullable(background).filter(Thread::isAlive).isPresent();
    }

    boolean hasSucceeded() {
        return hasSucceeded;
    }

    boolean says(String text) {
        return lines.stream().anyMatch(line -> line.contains(text));
    }

    String lastLine() {
        return lines.getLast();
    }

    /** Waits for the end, which must be a success, and returns the output. */
    String succeeds() {
        return ends(true);
    }

    String fails() {
        return ends(false);
    }

    private String ends(boolean isSuccess) {
        Polling.until(this::toString, Polling.PATIENCE, () -> !isRunning());
        close();
        assertThat(hasSucceeded).as("the success of %s", this).isEqualTo(isSuccess);
        return String.join("\n", lines);
    }

    /** Ends a follower as SIGTERM does, and returns its output. */
    String stop() {
        Objects.requireNonNull(follow).stop();
        return succeeds();
    }

    /** The command makes no further call. */
    void kill() {
        isKilled = true;
    }

    @Override
    public void close() {
        kill();
        Polling.until(this::toString, Polling.PATIENCE, () -> !isRunning());
        if (crash != null) {
            throw new AssertionError("a stack trace from " + this, crash);
        }
    }

    @Override
    public String toString() {
        return words + " from " + source + " to " + target + ":\n    "
                + String.join("\n    ", lines);
    }
}
