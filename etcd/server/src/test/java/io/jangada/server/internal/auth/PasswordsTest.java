// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the hashing of passwords at the lowest cost, and the limits on checks, in virtual time. */
final class PasswordsTest {
    private static final String HERE = "192.0.2.1";
    private static final String THERE = "192.0.2.2";

    private final AtomicLong nowNanos = new AtomicLong();
    private final Passwords passwords = new Passwords(4, nowNanos::get);

    @AfterEach
    void close() {
        passwords.close();
    }

    @Test
    void hashMatchesOnlyItsPassword() throws Exception {
        String hash = hash("secret");
        assertThat(hash).startsWith("$2a$04$").doesNotContain("secret");
        assertThat(hash("secret")).as("salted").isNotEqualTo(hash);
        assertThat(check("secret", hash)).isTrue();
        assertThat(check("Secret", hash)).isFalse();
        assertThat(check("", hash)).isFalse();
    }

    @Test
    void emptyPasswordCanBeHashed() throws Exception {
        String hash = hash("");
        assertThat(check("", hash)).isTrue();
        assertThat(check("x", hash)).isFalse();
    }

    @Test
    void hashOfAnUnknownUserMatchesNoPassword() throws Exception {
        assertThat(check("", "")).isFalse();
        assertThat(check("x", "")).isFalse();
    }

    @Test
    void malformedHashMatchesNoPassword() throws Exception {
        assertThat(check("x", "x")).isFalse();
    }

    @Test
    void passwordLengthIsLimitedInBytes() {
        assertThat(Passwords.fits("ü".repeat(36))).isTrue();
        assertThat(Passwords.fits("ü".repeat(36) + "x")).isFalse();
    }

    @Test
    void hashingRunsOnItsOwnThreads() throws Exception {
        CompletableFuture<String> thread = new CompletableFuture<>();
        assertThat(passwords.hash("x",
                _ -> thread.complete(Thread.currentThread().getName()), () -> {})).isTrue();
        assertThat(thread.get()).startsWith("bcrypt-");
    }

    @Test
    void callerIsToldWhenHashingFails() throws Exception {
        CompletableFuture<Boolean> hashing = new CompletableFuture<>();
        CompletableFuture<Boolean> checking = new CompletableFuture<>();
        assertThat(passwords.hash("x", _ -> {
            throw new StackOverflowError("planted");
        }, () -> hashing.complete(true))).isTrue();
        assertThat(passwords.check("u", HERE, "x", ByteString.EMPTY, _ -> {
            throw new StackOverflowError("planted");
        }, () -> checking.complete(true))).isTrue();
        assertThat(hashing.get(1, TimeUnit.MINUTES)).isTrue();
        assertThat(checking.get(1, TimeUnit.MINUTES)).isTrue();
    }

    @Tag("slow")
    @Test
    void wrongPasswordsForOneUserAreSlowedDown() throws Exception {
        String hash = hash("secret");
        for (int i = 0; i < Passwords.CHECKS_AT_ONCE; i++) {
            assertThat(check("guess", hash)).isFalse();
        }
        ByteString stored = ByteString.copyFromUtf8(hash);
        assertThat(passwords.check("u", HERE, "secret", stored, _ -> {}, () -> {})).isFalse();
        assertThat(passwords.check("other", HERE, "secret", stored, _ -> {}, () -> {}))
                .isTrue();
        assertThat(passwords.check("u", THERE, "secret", stored, _ -> {}, () -> {})).isTrue();
        nowNanos.addAndGet(TimeUnit.SECONDS.toNanos(1) / Passwords.CHECKS_PER_SECOND);
        assertThat(check("secret", hash)).isTrue();
        assertThat(check("secret", hash)).as("a correct password is not counted as a guess")
                .isTrue();
        assertThat(check("guess", hash)).isFalse();
        assertThat(passwords.check("u", HERE, "secret", stored, _ -> {}, () -> {})).isFalse();
    }

    /** All clients log in again after a member has stopped. At this cost, checking them one after the other would take two minutes. */
    @Tag("thorough")
    @Test
    void manyClientsOfOneUserLogInAtOnce() throws Exception {
        CompletableFuture<String> hash = new CompletableFuture<>();
        try (Passwords costly = new Passwords(13, nowNanos::get)) {
            assertThat(costly.hash("secret", hash::complete, () -> {})).isTrue();
            ByteString stored = ByteString.copyFromUtf8(hash.get());
            Semaphore right = new Semaphore(0);
            for (int i = 0; i < Passwords.CHECKS_AT_ONCE; i++) {
                assertThat(costly.check("u", HERE, "secret", stored, isRight -> {
                    assertThat(isRight).isTrue();
                    right.release();
                }, () -> {})).isTrue();
            }
            assertThat(right.tryAcquire(Passwords.CHECKS_AT_ONCE, 60, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void changedPasswordIsForgotten() throws Exception {
        assertThat(check("secret", hash("secret"))).isTrue();
        assertThat(check("secret", hash("other"))).isFalse();
        assertThat(check("secret", "")).isFalse();
    }

    @Tag("thorough")
    @Test
    void refusedCheckDoesNotCountAsAGuess() throws Exception {
        CompletableFuture<Void> go = new CompletableFuture<>();
        Semaphore answered = new Semaphore(0);
        int waiting = 0;
        Consumer<String> answer = _ -> {
            go.join();
            answered.release();
        };
        while (passwords.hash("x", answer, () -> {})) {
            waiting++;
        }
        for (int i = 0; i < Passwords.CHECKS_AT_ONCE; i++) {
            assertThat(
                    passwords.check("u", HERE, "guess", ByteString.EMPTY, _ -> {}, () -> {}))
                    .isFalse();
        }
        go.complete(null);
        answered.acquire(waiting);
        assertThat(check("guess", "")).isFalse();
    }

    @Test
    void oneAddressCannotFillTheQueue() {
        CompletableFuture<Void> go = new CompletableFuture<>();
        int taken = 0;
        while (taken < 2 * Passwords.WAITING_OF_ONE_MAX && passwords.check("u" + taken, HERE,
                "guess", ByteString.EMPTY, _ -> go.join(), () -> {})) {
            taken++;
        }
        assertThat(taken).isBetween(Passwords.WAITING_OF_ONE_MAX,
                2 * Passwords.WAITING_OF_ONE_MAX - 1);
        assertThat(passwords.check("u", THERE, "guess", ByteString.EMPTY, _ -> {}, () -> {}))
                .isTrue();
        go.complete(null);
    }

    private String hash(String password) throws Exception {
        CompletableFuture<String> hash = new CompletableFuture<>();
        assertThat(passwords.hash(password, hash::complete, () -> {})).isTrue();
        return hash.get();
    }

    private boolean check(String password, String hash) throws Exception {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        assertThat(passwords.check("u", HERE, password, ByteString.copyFromUtf8(hash),
                answer::complete, () -> {})).isTrue();
        return answer.get();
    }
}
