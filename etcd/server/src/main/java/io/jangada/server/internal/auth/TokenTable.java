// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * The simple tokens that a member knows, by their digests. If the table is full, the user with the most tokens loses its least recently
 * used one. All tokens have the same TTL, so the order of use is also the order of expiry, and a login needs no scan.
 *
 * <p>Thread-safe by its lock: the apply loop adds and removes tokens, and any thread uses them.
 */
final class TokenTable {
    /** The most expired tokens that one login removes, since all writes wait for it. */
    static final int SWEEP_COUNT_MAX = 16;

    private final int countMax;
    private final long ttlNanos;
    private final LongSupplier clockNanos;
    /** Least recently used first. */
    private final SequencedMap<String, Token> byDigest = new LinkedHashMap<>();
    private final Map<String, Owner> byUser = new HashMap<>();
    /** An owner leaves this set while its count changes. */
    private final NavigableSet<Owner> byCount = new TreeSet<>(
            Comparator.<Owner>comparingInt(owner -> owner.tokens.size())
                    .thenComparing(owner -> owner.user));

    /** A user with at least one token. */
    private static final class Owner {
        private final String user;
        /** Least recently used first. */
        private final SequencedSet<Token> tokens = new LinkedHashSet<>();

        Owner(String user) {
            this.user = user;
        }
    }

    private static final class Token {
        private final Owner owner;
        private final String digest;
        private final long index;
        private long usedNanos;

        Token(Owner owner, String digest, long index) {
            this.owner = owner;
            this.digest = digest;
            this.index = index;
        }
    }

    TokenTable(int countMax, long ttlNanos, LongSupplier clockNanos) {
        this.countMax = countMax;
        this.ttlNanos = ttlNanos;
        this.clockNanos = clockNanos;
    }

    /** Restarts the token's TTL, and returns its user. Empty if the token is unknown, has expired, or has another index. */
    synchronized Optional<String> use(String digest, long index) {
        Token token = byDigest.get(digest);
        long nowNanos = clockNanos.getAsLong();
        if (token == null || token.index != index || isExpired(token, nowNanos)) {
            return Optional.empty();
        }
        markUsed(token, nowNanos);
        return Optional.of(token.owner.user);
    }

    /** Adds the token that the entry at {@code index} creates. It replaces a token with the same digest. */
    synchronized void add(String user, String digest, long index) {
        long nowNanos = clockNanos.getAsLong();
        sweep(nowNanos);
        Token replaced = byDigest.get(digest);
        if (replaced != null) {
            remove(replaced);
        } else if (byDigest.size() == countMax) {
            remove(byCount.last().tokens.getFirst());
        }
        Owner owner = byUser.computeIfAbsent(user, Owner::new);
        byCount.remove(owner);
        markUsed(new Token(owner, digest, index), nowNanos);
        byCount.add(owner);
    }

    private void sweep(long nowNanos) {
        for (int i = 0; i < SWEEP_COUNT_MAX && !byDigest.isEmpty(); i++) {
            Token oldest = byDigest.firstEntry().getValue();
            if (!isExpired(oldest, nowNanos)) {
                return;
            }
            remove(oldest);
        }
    }

    private boolean isExpired(Token token, long nowNanos) {
        return nowNanos - token.usedNanos >= ttlNanos;
    }

    private void markUsed(Token token, long nowNanos) {
        token.usedNanos = nowNanos;
        byDigest.putLast(token.digest, token);
        token.owner.tokens.addLast(token);
    }

    private void remove(Token token) {
        Owner owner = token.owner;
        byDigest.remove(token.digest);
        byCount.remove(owner);
        owner.tokens.remove(token);
        if (owner.tokens.isEmpty()) {
            byUser.remove(owner.user);
        } else {
            byCount.add(owner);
        }
    }

    synchronized void removeAllOf(String user) {
        Owner owner = byUser.remove(user);
        if (owner != null) {
            byCount.remove(owner);
            owner.tokens.forEach(token -> byDigest.remove(token.digest));
        }
    }

    synchronized void clear() {
        byDigest.clear();
        byUser.clear();
        byCount.clear();
    }

    synchronized int count() {
        return byDigest.size();
    }
}
