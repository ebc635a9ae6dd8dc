// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import io.jangada.server.internal.call.Caller;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * etcd's simple tokens: random letters, a dot, and the index of a log entry. This entry tells every member about the token. A member
 * forgets tokens that were not used there for a while, and all tokens when it stops or receives a snapshot. The entry and the members'
 * memory have only a digest of the letters, so neither the log nor a snapshot reveals a token.
 *
 * <p>A member keeps at most {@value #TOKENS_MAX} tokens; {@code TokenTable} decides which. Thread-safe.
 */
public final class SimpleTokens implements Tokens, AuthObserver {
    static final int TOKENS_MAX = 65_536;

    private static final String LETTERS = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
    private static final int LETTER_COUNT = 24;
    private static final int INDEX_DIGITS_MAX = 18;

    private final LongSupplier appliedIndex;
    private final RandomGenerator random;
    private final TokenTable table;

    /**
     * Starts without tokens.
     *
     * @param ttl how long an unused token stays valid
     * @param clockNanos a clock that never goes back
     * @param appliedIndex the last index that this member has applied
     * @param random must be unpredictable
     */
    public SimpleTokens(Duration ttl, LongSupplier clockNanos, LongSupplier appliedIndex,
            RandomGenerator random) {
        this.appliedIndex = appliedIndex;
        this.random = random;
        this.table = new TokenTable(TOKENS_MAX, ttl.toNanos(), clockNanos);
    }

    /** The letters of a new token. */
    public String letters() {
        StringBuilder letters = new StringBuilder(LETTER_COUNT);
        for (int i = 0; i < LETTER_COUNT; i++) {
            letters.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
        }
        return letters.toString();
    }

    /** The digest of the letters, for the log entry. */
    public static String digest(String letters) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256")
                    .digest(letters.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(
                    "this JDK does not provide the required algorithm SHA-256: check its security providers",
                    impossible);
        }
    }

    @Override
    public Named resolve(String token, AuthState state) {
        int dot = token.indexOf('.');
        if (dot <= 0 || dot != token.lastIndexOf('.')) {
            return new Unknown();
        }
        long index = index(token.substring(dot + 1));
        // Read first: if the entry is applied just after the look-up, its token must not count as unknown.
        long applied = appliedIndex.getAsLong();
        Optional<String> user = table.use(digest(token.substring(0, dot)), index);
        if (user.isPresent()) {
            return new Known(new Caller(user.get(), state.revision()));
        }
        return index > applied ? new Later() : new Unknown();
    }

    private static long index(String digits) {
        boolean isNumber = !digits.isEmpty() && digits.length() <= INDEX_DIGITS_MAX
                && digits.chars().allMatch(digit -> digit >= '0' && digit <= '9');
        return isNumber ? Long.parseLong(digits) : 0;
    }

    @Override
    public void authenticated(String user, String tokenDigest, long index) {
        table.add(user, tokenDigest, index);
    }

    @Override
    public void sessionsEnded(String user) {
        table.removeAllOf(user);
    }

    @Override
    public void allSessionsEnded() {
        table.clear();
    }

    int count() {
        return table.count();
    }
}
