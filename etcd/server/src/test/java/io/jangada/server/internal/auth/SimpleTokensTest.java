// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import static io.jangada.server.internal.auth.AccessFixture.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.internal.call.Caller;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the tokens that a member knows, in virtual time. */
final class SimpleTokensTest {
    private static final long TTL_NANOS = Duration.ofMinutes(5).toNanos();

    private long nowNanos;
    private long applied = 7;
    private final SimpleTokens tokens = new SimpleTokens(Duration.ofNanos(TTL_NANOS),
            () -> nowNanos, () -> applied, new SplittableRandom(1));

    @Test
    void tokenNamesItsUserAtThePresentRevision() {
        String token = give("u", 7);
        assertThat(tokens.resolve(token, at(5))).isEqualTo(known("u", 5));
        assertThat(tokens.resolve(token, at(6))).isEqualTo(known("u", 6));
    }

    @Test
    void tokenStaysValidWhileItIsUsed() {
        String token = give("u", 7);
        for (int i = 0; i < 3; i++) {
            nowNanos += TTL_NANOS - 1;
            assertThat(tokens.resolve(token, at(1))).isEqualTo(known("u", 1));
        }
        nowNanos += TTL_NANOS;
        assertThat(tokens.resolve(token, at(1))).isEqualTo(new Tokens.Unknown());
    }

    @Test
    void tokenMayBelongToAnEntryThatIsNotYetApplied() {
        String letters = tokens.letters();
        assertThat(tokens.resolve(letters + ".8", at(1))).isEqualTo(new Tokens.Later());
        applied = 8;
        assertThat(tokens.resolve(letters + ".8", at(1))).isEqualTo(new Tokens.Unknown());
    }

    @Test
    void tokenIsValidOnlyWithItsOwnIndex() {
        String letters = give("u", 7).split("\\.", -1)[0];
        assertThat(tokens.resolve(letters + ".6", at(1))).isEqualTo(new Tokens.Unknown());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ".", "x", ".7", "x.", "x.y", "x.-9", "x.7.7",
        "x.99999999999999999999"})
    void malformedTokenIsUnknown(String garbage) {
        assertThat(tokens.resolve(garbage, at(1))).isEqualTo(new Tokens.Unknown());
    }

    @Test
    void tokenEndsWhenItsUsersSessionsEnd() {
        String ends = give("u", 7);
        String stays = give("v", 7);
        tokens.sessionsEnded("u");
        assertThat(tokens.resolve(ends, at(1))).isEqualTo(new Tokens.Unknown());
        assertThat(tokens.resolve(stays, at(1))).isEqualTo(known("v", 1));
        tokens.allSessionsEnded();
        assertThat(tokens.resolve(stays, at(1))).isEqualTo(new Tokens.Unknown());
    }

    @Test
    void floodOfLoginsEvictsItsUsersLeastRecentlyUsedTokens() {
        String quiet = give("quiet", 7);
        nowNanos++;
        String used = give("flood", 7);
        String unused = give("flood", 7);
        flood(SimpleTokens.TOKENS_MAX - 3);
        assertThat(tokens.resolve(used, at(1))).isEqualTo(known("flood", 1));

        String last = give("flood", 7);
        String second = give("quiet", 7);

        assertThat(tokens.count()).isEqualTo(SimpleTokens.TOKENS_MAX);
        assertThat(tokens.resolve(quiet, at(1))).isEqualTo(known("quiet", 1));
        assertThat(tokens.resolve(second, at(1))).isEqualTo(known("quiet", 1));
        assertThat(tokens.resolve(unused, at(1))).isEqualTo(new Tokens.Unknown());
        assertThat(tokens.resolve(used, at(1))).isEqualTo(known("flood", 1));
        assertThat(tokens.resolve(last, at(1))).isEqualTo(known("flood", 1));
    }

    @Test
    void loginRemovesOnlyAFewExpiredTokens() {
        flood(100);
        nowNanos += TTL_NANOS;
        String _ = give("u", 7);
        assertThat(tokens.count()).isEqualTo(101 - TokenTable.SWEEP_COUNT_MAX);
    }

    @Test
    void tokenWhoseEntryIsAppliedDuringTheLookUpIsNotUnknown() {
        SimpleTokens[] racing = new SimpleTokens[1];
        racing[0] = new SimpleTokens(Duration.ofNanos(TTL_NANOS), () -> 0, () -> {
            racing[0].authenticated("u", SimpleTokens.digest("abc"), 8);
            return 8;
        }, new SplittableRandom(1));
        assertThat(racing[0].resolve("abc.8", at(1))).isEqualTo(known("u", 1));
    }

    @Test
    void expiredTokensAreRemoved() {
        String ignored = give("u", 7);
        nowNanos += TTL_NANOS;
        String second = give("u", 7);
        assertThat(tokens.count()).isEqualTo(1);
        assertThat(second).isNotEqualTo(ignored);
    }

    private void flood(int count) {
        for (int i = 0; i < count; i++) {
            tokens.authenticated("flood", "digest-" + i, 7);
        }
    }

    private String give(String user, long index) {
        String letters = tokens.letters();
        tokens.authenticated(user, SimpleTokens.digest(letters), index);
        return letters + "." + index;
    }

    private static Tokens.Known known(String user, long revision) {
        return new Tokens.Known(new Caller(user, revision));
    }
}
