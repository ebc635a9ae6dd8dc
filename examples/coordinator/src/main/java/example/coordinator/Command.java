// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.coordinator;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import java.time.Duration;

/**
 * A change of the {@link Locks}. A member decodes a command before it proposes it, so the {@link Protocol} and the constructors keep invalid
 * commands out of the log. They also run when a member replays its log: never make a check stricter, and never rename a type or a field.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
public sealed interface Command {

    /** Takes the lock if it is free. */
    @JsonTypeName("acquire")
    record Acquire(String name, String holder, Duration ttl) implements Command {
        public Acquire {
            if (name.length() > 200 || ttl.toSeconds() < 1 || ttl.toDays() > 0) {
                throw new IllegalArgumentException("a name has at most 200 characters, and a TTL is from 1 s to under a day");
            }
        }
    }

    /** Starts the TTL again. A token belongs to one acquisition, so a late renewal or release cannot touch a later one. */
    @JsonTypeName("renew")
    record Renew(String name, long token) implements Command {}

    @JsonTypeName("release")
    record Release(String name, long token) implements Command {}

    /** Renews the lock with another {@link Lock#holder}, as when a leader gets a new address. Version 2 has added this command. */
    @JsonTypeName("proclaim")
    record Proclaim(String name, long token, String holder) implements Command {}
}
