// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.workload;

import io.jangada.server.internal.apply.Applier;
import io.jangada.simulation.internal.seed.Chance;
import java.time.Duration;
import java.util.List;

/**
 * The settings that all servers of a run share, and that its workloads rely on.
 *
 * @param signMethod the method that signs JWTs, or {@link #SIMPLE_TOKENS}
 * @param firstVersion the newest version of the state that one server knows until it restarts
 */
public record Setup(boolean hasAuth, String signMethod, Duration tokenTtl, Shortage shortage,
        int firstVersion) {

    /** The tokens are not signed. */
    public static final String SIMPLE_TOKENS = "";
    static final Duration SHORT_TOKEN_TTL = Duration.ofSeconds(3);

    /** Public keys are rare, because they take much CPU time. So are shortages, because fewer promises hold under them. */
    public static Setup random(Chance chance, boolean mayUpgrade) {
        boolean hasAuth = chance.once(2);
        String method = chance.once(4) ? chance.oneOf(List.of("RS256", "ES256", "EdDSA")) : "HS256";
        Shortage shortage = chance.once(4)
                ? chance.oneOf(List.of(Shortage.values()))
                : Shortage.NONE;
        // With little memory, older versions revoke a lease in several revisions, which the checker cannot explain.
        boolean upgrades = mayUpgrade && shortage != Shortage.MEMORY && chance.once(6);
        return new Setup(hasAuth, hasAuth && chance.once(3) ? method : SIMPLE_TOKENS,
                chance.once(3) ? SHORT_TOKEN_TTL : Duration.ofMinutes(5), shortage,
                upgrades ? chance.between(1, Applier.VERSION - 1) : Applier.VERSION);
    }

    /** The heap that a server plans with. */
    public long heapBytes(Chance chance) {
        return shortage == Shortage.MEMORY
                ? Flood.HEAP_BYTES
                : chance.oneOf(List.of(64L, 96L)) << 20;
    }

    /** The flags for these settings. */
    public List<String> flags(SigningKey key) {
        String tokens = key.file()
                .map(file -> "--auth-token=jwt,sign-method=" + signMethod + ",priv-key=" + file
                        + ",ttl=" + tokenTtl.toSeconds() + "s")
                .orElse("--auth-token-ttl=" + tokenTtl.toSeconds());
        return switch (shortage) {
            case NONE -> List.of(tokens);
            case SPACE -> List.of(tokens, "--quota-backend-bytes=" + FullDatabase.QUOTA_BYTES);
            case RATE -> List.of(tokens, "--rate-limit-per-user=" + Burst.REQUESTS_PER_SECOND);
            case MEMORY -> List.of(tokens, "--max-waiting-ranges=2");
        };
    }
}
