// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.queue;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.jangada.raftnode.NewerVersionException;
import java.time.Duration;

/** A change of the {@link Jobs}. A host decodes a command before it proposes it, so the constructors keep invalid commands out of the log. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
sealed interface JobCommand {

    @JsonTypeName("add")
    record Add(String text) implements JobCommand {
        public Add {
            if (text == null || !text.matches("\\P{Cc}{1,1000}")) {
                throw new IllegalArgumentException("a job needs 1 to 1,000 characters on one line");
            }
        }
    }

    /** Takes the oldest job that is ready. The job is ready again once {@code lease} has passed. */
    @JsonTypeName("take")
    record Take(Duration lease) implements JobCommand {
        public Take {
            if (lease == null || lease.toSeconds() < 1 || lease.toDays() >= 30) {
                throw new IllegalArgumentException("a lease must be at least a second, and less than 30 days");
            }
        }
    }

    @JsonTypeName("finish")
    record Finish(long job, long lease) implements JobCommand {}

    /** Version 2 has added this command. */
    @JsonTypeName("cancel")
    record Cancel(long job) implements JobCommand {
        public Cancel {
            if (Protocol.VERSION < 2) { // The real version 1 had no such record, and could not decode it either.
                throw new NewerVersionException("the command cancel", 2, Protocol.VERSION);
            }
        }
    }

    /** The first version of the program that can apply this command. */
    default int version() {
        return this instanceof Cancel ? 2 : 1;
    }
}
