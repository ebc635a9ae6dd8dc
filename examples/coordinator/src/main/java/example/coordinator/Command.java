// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.coordinator;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import java.time.Duration;

/**
 * A change of the {@link Locks}. A member decodes a command before it proposes it, so the constructors keep invalid commands out of the log.
 * They also run when a member replays its log: never make a check stricter, and never change the name of a type or a field.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
public sealed interface Command {

    /** Takes the lock if it is free. */
    @JsonTypeName("acquire")
    record Acquire(String name, String holder, Duration ttl) implements Command {
        public Acquire {
            requireLine("name", name);
            requireLine("holder", holder);
            if (ttl == null || ttl.toSeconds() < 1 || ttl.toDays() > 0) {
                throw new IllegalArgumentException("the TTL must be at least a second, and less than a day");
            }
        }
    }

    /** Starts the TTL again. A token belongs to one acquisition, so a late renewal or release cannot touch a later one. */
    @JsonTypeName("renew")
    record Renew(long token) implements Command {}

    @JsonTypeName("release")
    record Release(long token) implements Command {}

    /** Renews the lock with another {@link Lock#holder}, as when a leader gets a new address. Version 2 has added this command. */
    @JsonTypeName("proclaim")
    record Proclaim(long token, String holder) implements Command {
        public Proclaim {
            requireLine("holder", holder);
        }
    }

    /** The first version of the program that can apply this command. */
    default int version() {
        return this instanceof Proclaim ? 2 : 1;
    }

    private static void requireLine(String field, String text) {
        if (text == null || !text.matches("\\P{Cc}{1,200}")) {
            throw new IllegalArgumentException("the " + field + " needs 1 to 200 characters on one line");
        }
    }
}
