// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import com.google.protobuf.ByteString;
import io.jangada.server.internal.text.ScriptMessages;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hashes and checks passwords with bcrypt, which is slow by design. This runs on a few threads of its own, with a limit for waiting tasks.
 * Password guesses are slowed per address, so that other clients are not affected. For each user and address, the limit is a burst of
 * {@value #CHECKS_AT_ONCE} checks, and then {@value #CHECKS_PER_SECOND} a second. One address can only use a part of the queue.
 * Thread-safe.
 */
public final class Passwords implements AutoCloseable {
    /** Longer passwords are refused: bcrypt ignores the bytes beyond. */
    public static final int BYTES_MAX = 72;

    static final int CHECKS_AT_ONCE = 256;
    static final int CHECKS_PER_SECOND = 16;
    static final int WAITING_OF_ONE_MAX = 256;
    private static final int WAITING_MAX = 1_024;
    private static final int GUESSERS_MAX = 4_096;
    private static final int NAME_CHARS_MAX = 256;
    private static final int COST_MIN = 4;
    private static final int COST_MAX = 31;
    private static final int COST_DEFAULT = 10;
    private static final long NANOS_PER_CHECK = TimeUnit.SECONDS.toNanos(1) / CHECKS_PER_SECOND;
    private static final Logger LOGGER = LoggerFactory.getLogger(Passwords.class);

    private final int cost;
    private final LongSupplier clockNanos;
    private final Executor threads;
    private final Runnable endThreads;
    private final RandomGenerator salts;
    private final BCrypt.Hasher hasher;
    private final ByteString unknownUserHash;
    private final KnownPasswords known = new KnownPasswords();
    /** The number of waiting checks for each address. Guarded by the lock. */
    private final Map<String, Integer> waiting = new HashMap<>();
    /** For each guesser, the time at which all requested checks would be done at the permitted rate. Guarded by the lock. */
    private final Map<Guesser, Long> busyUntilNanos = new LinkedHashMap<>(16, 0.75F, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Guesser, Long> eldest) {
            return size() > GUESSERS_MAX;
        }
    };

    /** A possible attacker: a user name and the address from which it is used. Only the beginning of a long name counts. */
    private record Guesser(String name, String address) {
        Guesser {
            name = name.substring(0, Math.min(name.length(), NAME_CHARS_MAX));
        }
    }

    /**
     * Creates the threads only when there is work.
     *
     * @param cost bcrypt's cost, 4 to 31: the logarithm of the number of rounds. Other values count as 10, as in etcd
     * @param clockNanos a clock that never goes back
     */
    public Passwords(int cost, LongSupplier clockNanos) {
        this(cost, clockNanos, newThreads());
    }

    private Passwords(int cost, LongSupplier clockNanos, ThreadPoolExecutor own) {
        this(cost, clockNanos, own, new SecureRandom(), own::shutdownNow);
    }

    /**
     * Works on the caller's {@code threads}, which {@link #close} leaves running.
     *
     * @param salts must be unpredictable, and safe to use on all of the threads
     */
    public Passwords(int cost, LongSupplier clockNanos, Executor threads, RandomGenerator salts) {
        this(cost, clockNanos, threads, salts, () -> {});
    }

    private Passwords(int cost, LongSupplier clockNanos, Executor threads, RandomGenerator salts,
            Runnable endThreads) {
        this.cost = cost < COST_MIN || cost > COST_MAX ? COST_DEFAULT : cost;
        this.clockNanos = clockNanos;
        this.threads = threads;
        this.salts = salts;
        this.endThreads = endThreads;
        this.hasher = BCrypt.with(BCrypt.Version.VERSION_2A,
                LongPasswordStrategies.truncate(BCrypt.Version.VERSION_2A));
        this.unknownUserHash = ByteString.copyFromUtf8(
                "$2a$" + (this.cost < 10 ? "0" : "") + this.cost + "$" + "x".repeat(53));
    }

    private static ThreadPoolExecutor newThreads() {
        int count = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
        ThreadPoolExecutor pool = new ThreadPoolExecutor(count, count, 10, TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(WAITING_MAX),
                Thread.ofPlatform().daemon().name("bcrypt-", 0).factory());
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Whether the password is short enough for bcrypt. */
    public static boolean fits(String password) {
        return password.getBytes(StandardCharsets.UTF_8).length <= BYTES_MAX;
    }

    /**
     * Hashes a password, and passes the hash to {@code answer} on another thread.
     *
     * @param failed runs if the work fails unexpectedly, possibly after {@code answer} has begun
     * @return false if too many tasks wait; then nothing else happens
     */
    public boolean hash(String password, Consumer<String> answer, Runnable failed) {
        return execute(() -> answer.accept(new String(
                hasher.hash(cost, newSalt(), password.getBytes(StandardCharsets.UTF_8)),
                StandardCharsets.UTF_8)), failed);
    }

    private byte[] newSalt() {
        byte[] salt = new byte[BCrypt.SALT_LENGTH];
        salts.nextBytes(salt);
        return salt;
    }

    /**
     * Checks a password, and passes the result to {@code answer} on another thread. An empty hash stands for a user who does not exist: the
     * result is false, after the same time.
     *
     * @param address the client's address, by which guesses are counted
     * @param hash made of the correct password
     * @param failed as in {@link #hash}
     * @return false if too many tasks wait, or too many passwords were checked for this name and address; then nothing else happens
     */
    public boolean check(String name, String address, String password, ByteString hash,
            Consumer<Boolean> answer, Runnable failed) {
        Guesser guesser = new Guesser(name, address);
        if (!admits(guesser)) {
            return false;
        }
        boolean accepted = execute(() -> {
            stopWaiting(address);
            boolean isRight = isRight(name, password, hash);
            if (isRight) { // Correct passwords do not count: many clients of a user may come at once if another member stops.
                uncount(guesser);
            }
            answer.accept(isRight);
        }, failed);
        if (!accepted) {
            stopWaiting(address);
            uncount(guesser);
        }
        return accepted;
    }

    /* Remembered passwords count for the limit, too: otherwise, an attacker could test guesses against them without a limit. */
    private boolean isRight(String name, String password, ByteString hash) {
        if (known.has(name, password, hash)) {
            return true;
        }
        boolean isRight = BCrypt
                .verifyer(BCrypt.Version.VERSION_2A,
                        LongPasswordStrategies.truncate(BCrypt.Version.VERSION_2A))
                .verify(password.getBytes(StandardCharsets.UTF_8),
                        (hash.isEmpty() ? unknownUserHash : hash).toByteArray()).verified
                && !hash.isEmpty();
        if (isRight) {
            known.add(name, password, hash);
        }
        return isRight;
    }

    private void stopWaiting(String address) {
        synchronized (busyUntilNanos) {
            waiting.computeIfPresent(address, (_, count) -> count == 1 ? null : count - 1);
        }
    }

    /** Removes a check from the count of {@code guesser}. */
    private void uncount(Guesser guesser) {
        synchronized (busyUntilNanos) {
            busyUntilNanos.computeIfPresent(guesser, (_, until) -> until - NANOS_PER_CHECK);
        }
    }

    private boolean admits(Guesser guesser) {
        long nowNanos = clockNanos.getAsLong();
        synchronized (busyUntilNanos) {
            Long until = busyUntilNanos.get(guesser);
            long aheadNanos = until == null ? 0 : Math.max(0, until - nowNanos);
            if (aheadNanos + NANOS_PER_CHECK > CHECKS_AT_ONCE * NANOS_PER_CHECK
                    || waiting.getOrDefault(guesser.address(), 0) >= WAITING_OF_ONE_MAX) {
                return false;
            }
            waiting.merge(guesser.address(), 1, Integer::sum);
            busyUntilNanos.put(guesser, nowNanos + aheadNanos + NANOS_PER_CHECK);
            return true;
        }
    }

    /* Catches errors as well as exceptions: otherwise, the client would wait for ever. */
    private boolean execute(Runnable task, Runnable failed) {
        try {
            threads.execute(() -> {
                try {
                    task.run();
                } catch (Throwable unexpected) {
                    LOGGER.warn(ScriptMessages.REQUEST_FAILED, unexpected);
                    failed.run();
                }
            });
            return true;
        } catch (RejectedExecutionException _) {
            return false;
        }
    }

    @Override
    public void close() {
        endThreads.run();
    }
}
