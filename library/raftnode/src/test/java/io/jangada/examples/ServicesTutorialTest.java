// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.HostPort;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.ApplyContext;
import io.jangada.raftnode.Codec;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.MemoryState;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.Schema;
import io.jangada.raftnode.SessionLimits;
import io.jangada.raftnode.SessionStateMachine;
import io.jangada.raftnode.TypedGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The code of docs/library/services.md. */
class ServicesTutorialTest {
    record Holder(String owner, long token) {}

    static final Holder NOBODY = new Holder("", 0);
    static final Codec<Holder> HOLDERS = Codec.of(
            holder -> (holder.token() + " " + holder.owner()).getBytes(UTF_8), bytes -> {
                String[] fields = new String(bytes, UTF_8).split(" ", 2);
                return new Holder(fields[1], Long.parseLong(fields[0]));
            });
    static final Schema<String, Holder, String, Holder> SCHEMA = Schema.of(Codec.utf8(), HOLDERS,
            Codec.utf8(), HOLDERS);

    static final class Lock implements MemoryState.WithContext<Holder> {
        private Holder holder = NOBODY;

        @Override
        public Holder apply(Bytes command, ApplyContext context) {
            String owner = SCHEMA.commands().decode(command);
            if (holder.equals(NOBODY)) {
                holder = new Holder(owner, context.index());
            }
            if (holder.owner().equals(owner)) {
                context.schedule("lock", Duration.ofSeconds(3));
            }
            return holder;
        }

        @Override
        public void onTimer(String key, ApplyContext context) {
            holder = NOBODY;
            context.signal(key);
        }

        @Override
        public Bytes save() {
            return HOLDERS.encode(holder);
        }

        @Override
        public void load(Bytes saved) {
            holder = HOLDERS.decode(saved);
        }
    }

    @Test
    void waiterGetsTheLockOfASilentHolder(@TempDir Path directory) throws Exception {
        try (RaftHost host = RaftHost.builder(7, 1, directory)
                .listen(List.of(new HostPort("127.0.0.1", 0))).open()) {
            GroupConfig config = GroupConfig
                    .builder(1, GroupStart.NEW, List.of(new Member(1, host.boundAddresses())))
                    .build();
            Lock lock = new Lock();
            var node = host.start(config, new SessionStateMachine<>(new MemoryStateMachine<>(lock),
                    SCHEMA, SessionLimits.DEFAULT));
            TypedGroup<String, Holder, String, Holder> group = TypedGroup.of(node, SCHEMA,
                    _ -> lock.holder);
            Holder first = group.call("alice");

            long seen = 0;
            while (!group.call("bob").owner().equals("bob")) {
                seen = group.await("lock", seen, Duration.ofMinutes(1)).index();
            }

            assertThat(first.owner()).isEqualTo("alice");
            assertThat(group.read("").value().token()).isGreaterThan(first.token());
        }
    }
}
