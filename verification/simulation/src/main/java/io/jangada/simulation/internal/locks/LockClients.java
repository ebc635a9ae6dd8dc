// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.locks;

import io.jangada.raftnode.CallException;
import io.jangada.raftnode.WaitResult;
import io.jangada.simulation.internal.kit.Testbed;
import io.jangada.simulation.internal.seed.Chance;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The clients of the lock service. They reach each host that is up, even a partitioned one. */
final class LockClients {
    private static final Duration TTL_MAX = Duration.ofSeconds(20);
    private static final Duration WAIT_MAX = Duration.ofSeconds(15);
    /** How long the live holder waits for one member before it also tries the next. */
    private static final Duration ATTEMPT = Duration.ofMillis(300);
    private static final List<String> KEYS = List.of("a", "b", "c", "d", "e", "f");
    private static final long LIVE_HOLDER = 0;

    private final Testbed bed;
    private final Chance chance;
    private final LockHistory history;
    private final List<LockHost> hosts;
    private long holderCount;
    private long tokenMax;
    /** The number of the live holder's last command that has a result. */
    private long renewedNumber = -1;

    LockClients(Testbed bed, LockHistory history, List<LockHost> hosts) {
        this.bed = bed;
        this.history = history;
        this.hosts = hosts;
        chance = bed.chance;
    }

    /** Lets a client take {@link LockHistory#KEPT}, and renew it for good. It pauses for a third of the TTL after each result. */
    void holdForGood(Duration ttl) {
        renew(history.begin(LockHistory.KEPT, LIVE_HOLDER, ttl.toMillis()),
                chance.between(0, hosts.size()));
    }

    private void renew(LockCommand command, int turn) {
        if (renewedNumber >= command.number()) {
            return;
        }
        call(hosts.get(turn % hosts.size()), command, _ -> {
            if (renewedNumber < command.number()) {
                renewedNumber = command.number();
                Duration ttl = Duration.ofMillis(command.ttlMillis());
                bed.wires.schedule(() -> holdForGood(ttl), ttl.toNanos() / 3);
            }
        });
        bed.wires.schedule(() -> renew(command, turn + 1), ATTEMPT.toNanos());
    }

    /** Begins some calls and waits on random hosts. The last ones are still under way when this returns. */
    void burst() {
        for (int left = chance.between(0, 15); left > 0; left--) {
            bed.time.runFor(chance.span(Duration.ZERO, Duration.ofMillis(50)));
            LockHost host = chance.oneOf(hosts);
            String key = chance.oneOf(KEYS);
            if (chance.once(3)) {
                long backCount = chance.once(2) ? 0 : chance.below(30);
                var _ = await(host, key, Math.max(0, history.lastIndex() - backCount),
                        chance.span(Duration.ofMillis(1), WAIT_MAX));
            } else if (chance.once(5)) {
                call(host, history.begin(key, ++holderCount, LockCommand.RELEASE), _ -> {});
            } else {
                take(host, key);
            }
        }
    }

    /** A new holder takes {@code key}, may renew it once, and dies. */
    private void take(LockHost host, String key) {
        long holder = ++holderCount;
        long tokenBefore = tokenMax;
        call(host, history.begin(key, holder, nextTtlMillis()), token -> {
            history.check(token == 0 || token > tokenBefore, "tokens only grow",
                    key + " gets the token " + token + " after " + tokenBefore);
            tokenMax = Math.max(tokenMax, token);
            if (token > 0 && chance.once(3)) {
                bed.wires.execute(
                        () -> call(host, history.begin(key, holder, nextTtlMillis()), _ -> {}));
            }
        });
    }

    private long nextTtlMillis() {
        return chance.span(Duration.ZERO, TTL_MAX).toMillis();
    }

    private void call(LockHost host, LockCommand command, Consumer<Long> result) {
        host.group().ifPresent(group -> onResult(group.callAsync(command), result));
    }

    /** Begins a wait, and checks its result. The future never completes if the host is down or crashes. */
    CompletableFuture<WaitResult> await(LockHost host, String key, long afterIndex,
            Duration within) {
        long deadlineNanos = bed.nanos() + within.toNanos();
        CompletableFuture<WaitResult> wait = host.group()
                .map(group -> group.awaitAsync(key, afterIndex, within))
                .orElseGet(CompletableFuture::new);
        onResult(wait, result -> history.waited(key, afterIndex, deadlineNanos, result));
        return wait;
    }

    /** Faults explain each {@link CallException}. Any other failure ends the run. */
    private <T> void onResult(CompletableFuture<T> call, Consumer<T> check) {
        bed.<Optional<T>>check(call.thenApply(Optional::of).exceptionallyCompose(
                thrown -> thrown.getCause() instanceof CallException
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(thrown)),
                result -> result.ifPresent(check));
    }
}
