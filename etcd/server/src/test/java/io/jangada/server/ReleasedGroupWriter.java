// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import io.jangada.network.HostPort;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.MemoryState;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftObserver;
import io.jangada.raftnode.ResultCodec;
import io.jangada.raftnode.Session;
import io.jangada.raftnode.SessionAnswer;
import io.jangada.raftnode.SessionCall;
import io.jangada.raftnode.SessionLimits;
import io.jangada.raftnode.SessionOpening;
import io.jangada.raftnode.SessionResult;
import io.jangada.raftnode.SessionStateMachine;
import io.jangada.wal.WalConfig;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Writes the files of an embedded group: a snapshot, a log tail, a session in each of them, and an export. {@code verification/release-data}
 * runs this file against the jars of a release, so it may use only the API of the first one.
 */
final class ReleasedGroupWriter {
    static final long CLUSTER_ID = 7;
    /** The commands of each session, one letter each. The snapshot is taken during the second session. */
    static final List<String> SESSIONS = List.of("abcde", "fghijklmnopqrstuvw", "xyz");

    private ReleasedGroupWriter() {}

    public static void main(String[] arguments) throws Exception {
        Path directory = Path.of(arguments[0]);
        try (RaftHost host = open(CLUSTER_ID, directory.resolve("host"))) {
            RaftNode<SessionAnswer<String>> node = host.start(group(host), new Text().machine());
            CompletableFuture<AppliedState> snapshot = new CompletableFuture<>();
            node.addObserver(new RaftObserver() {
                @Override
                public void snapshotTaken(AppliedState at) {
                    snapshot.complete(at);
                }
            });
            node.read(Consistency.LINEARIZABLE).join(); // Waits for the election.
            List<String> lastCalls = new ArrayList<>();
            for (String letters : SESSIONS) {
                lastCalls.add(callInNewSession(node, letters));
            }
            Files.write(directory.resolve("last-calls"), lastCalls);
            snapshot.get(1, TimeUnit.MINUTES);
            maybeExport(node, directory.resolve("export"));
        }
    }

    static RaftHost open(long clusterId, Path directory) throws IOException {
        return RaftHost.builder(clusterId, 1, directory)
                .listen(List.of(new HostPort("127.0.0.1", 0)))
                .wal(new WalConfig(1 << 16, WalConfig.DEFAULT.recordBytesMax(),
                        WalConfig.DEFAULT.batchBytesMax()))
                .open();
    }

    static GroupConfig group(RaftHost host) {
        return GroupConfig.builder(1, GroupStart.NEW, List.of(new Member(1, host.boundAddresses())))
                .snapshotCount(20).catchUpEntries(2).proposalTimeout(Duration.ofMinutes(1)).build();
    }

    /** Returns the session's ID and the number of its last call. */
    static String callInNewSession(RaftNode<SessionAnswer<String>> node, String letters)
            throws ReflectiveOperationException {
        SessionOpening<String> opening = Session.open(node).join();
        if (!(opening instanceof SessionOpening.Opened<String> opened)) {
            throw new IllegalStateException(opening.toString());
        }
        long lastNumber = 0;
        for (int i = 0; i < letters.length(); i++) {
            SessionCall<String> call = opened.session()
                    .call(Bytes.utf8(letters.substring(i, i + 1)));
            lastNumber = number(call);
            SessionResult<String> result = call.propose().join();
            if (!(result instanceof SessionResult.Applied)) {
                throw new IllegalStateException(result.toString());
            }
        }
        return opened.session().id() + " " + lastNumber;
    }

    /** A retry needs the call's number, which the API hides. */
    private static long number(SessionCall<String> call) throws ReflectiveOperationException {
        Field number = SessionCall.class.getDeclaredField("number");
        number.setAccessible(true);
        return number.getLong(call);
    }

    /** The first two releases cannot export. */
    private static void maybeExport(RaftNode<?> node, Path file) throws Exception {
        for (Method method : RaftNode.class.getMethods()) {
            if (method.getName().equals("export") && method.getParameterCount() == 1) {
                ((CompletableFuture<?>) method.invoke(node, file)).get();
            }
        }
    }

    /** Appends each command to a text, and returns the whole text. Belongs to the apply loop. */
    static final class Text implements MemoryState<String>, ResultCodec<String> {
        private String loaded = "";
        private String text = "";

        SessionStateMachine<String> machine() {
            return new SessionStateMachine<>(new MemoryStateMachine<>(this), this,
                    SessionLimits.DEFAULT);
        }

        /** The part of the text that came from a snapshot. */
        String loaded() {
            return loaded;
        }

        @Override
        public String apply(Bytes command) {
            text += command.toUtf8();
            return text;
        }

        @Override
        public Bytes save() {
            return encode(text);
        }

        @Override
        public void load(Bytes saved) {
            loaded = decode(saved);
            text = loaded;
        }

        @Override
        public Bytes encode(String result) {
            return Bytes.utf8(result);
        }

        @Override
        public String decode(Bytes encoded) {
            return encoded.toUtf8();
        }
    }
}
