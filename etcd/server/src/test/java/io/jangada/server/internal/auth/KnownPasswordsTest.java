// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

/** Tests which passwords the member remembers as correct, and for how long. */
final class KnownPasswordsTest {
    private static final ByteString HASH = ByteString.copyFromUtf8("h");

    private final KnownPasswords known = new KnownPasswords();

    @Test
    void eachUserHasOneKnownPasswordForOneHash() {
        assertThat(known.has("u", "p", HASH)).isFalse();
        known.add("u", "p", HASH);
        assertThat(known.has("u", "p", HASH)).isTrue();
        assertThat(known.has("u", "q", HASH)).isFalse();
        assertThat(known.has("v", "p", HASH)).isFalse();
        assertThat(known.has("u", "p", ByteString.copyFromUtf8("i"))).isFalse();
        assertThat(known.has("u", "hp", ByteString.EMPTY)).isFalse();
        known.add("u", "q", HASH);
        assertThat(known.has("u", "p", HASH)).isFalse();
    }

    @Test
    void knownPasswordsAreLimited() {
        for (int i = 0; i <= KnownPasswords.USERS_MAX; i++) {
            known.add("u" + i, "p", HASH);
        }
        assertThat(known.has("u0", "p", HASH)).isFalse();
        assertThat(known.has("u" + KnownPasswords.USERS_MAX, "p", HASH)).isTrue();
    }
}
