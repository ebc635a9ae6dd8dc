// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Remembers the last correct password of each user. Many clients of one user may log in at once, and bcrypt takes long for each. Only
 * digests are stored, made with a random key that ends with the process. Thread-safe.
 */
final class KnownPasswords {
    /** The most users to remember. One more user clears the memory. */
    static final int USERS_MAX = 4_096;
    private static final String ALGORITHM = "HmacSHA256";
    private static final int KEY_BYTES = 32;

    private final SecretKeySpec key;
    private final Map<String, byte[]> byUser = new ConcurrentHashMap<>();

    /** An empty memory with a new key. */
    KnownPasswords() {
        byte[] random = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(random);
        this.key = new SecretKeySpec(random, ALGORITHM);
    }

    /** Remembers that {@code password} is correct for {@code user} while the user's hash is {@code hash}. */
    void add(String user, String password, ByteString hash) {
        if (byUser.size() >= USERS_MAX) {
            byUser.clear();
        }
        byUser.put(user, digest(password, hash));
    }

    /** Whether {@code password} is known to be correct for {@code user} and {@code hash}. */
    boolean has(String user, String password, ByteString hash) {
        return MessageDigest.isEqual(digest(password, hash),
                byUser.getOrDefault(user, new byte[0]));
    }

    private byte[] digest(String password, ByteString hash) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            mac.update(hash.toByteArray());
            mac.update((byte) 0); // Separates the hash, which has no such byte, from the password.
            return mac.doFinal(password.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(
                    "this JDK does not provide the required algorithm " + ALGORITHM
                            + ": check its security providers",
                    impossible);
        }
    }
}
