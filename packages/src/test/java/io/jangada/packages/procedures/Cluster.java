// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages.procedures;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** The members of a release, as a client sees them. An {@link Observer} writes to them until the cluster is closed. For one thread. */
final class Cluster implements AutoCloseable {
    private final Terminal terminal;
    private final Client client;
    private final WriteHistory history = new WriteHistory();
    private final Observer observer;
    private long checkedRevision;

    Cluster(Terminal terminal, Client client) {
        this.terminal = terminal;
        this.client = client;
        observer = new Observer(terminal, client, history);
        terminal.checkWhileWaiting(observer::check);
    }

    /** The pods that Kubernetes is not deleting, by ordinal. */
    List<Pod> pods() throws IOException, InterruptedException {
        return terminal.pods(Pod.MEMBERS).stream().filter(pod -> !pod.isTerminating()).toList();
    }

    List<String> podUids() throws IOException, InterruptedException {
        return pods().stream().map(Pod::uid).toList();
    }

    void awaitReady(int count) throws Exception {
        terminal.await(count + " ready pods", () -> voting().size() == count);
    }

    private List<Pod> voting() throws IOException, InterruptedException {
        List<Pod> voting = new ArrayList<>();
        for (Pod pod : pods()) {
            if (Client.votes(pod)) {
                voting.add(pod);
            }
        }
        return voting;
    }

    /** Throws an {@link IOException} while the cluster has no quorum. */
    Voters voters() throws IOException, InterruptedException {
        List<Pod> voting = voting();
        if (voting.isEmpty()) {
            throw new IOException("no member votes");
        }
        return new Voters(client.members(voting.getFirst()),
                voting.stream().map(Pod::name).toList());
    }

    /** Fails the test if fewer than {@code count} pods are ready at any time before the next {@link #check}. */
    void requireReady(int count) {
        observer.requireReady(count);
    }

    /** From now on, the observer writes to all pods but these. */
    void ignore(Set<String> podNames) {
        observer.ignore(podNames);
    }

    /** Leaves the pods alone for {@code time}, so that they could crash or found a second cluster. */
    void observe(Duration time) throws Exception {
        Instant end = Instant.now().plus(time);
        terminal.await("the end of the observation", () -> Instant.now().isAfter(end));
    }

    /**
     * Checks that the wanted pods are ready now, form the whole cluster, and have all acknowledged writes. Returns the number of those writes
     * since the last check.
     */
    int check(Wanted wanted) throws Exception {
        List<Pod> pods = pods();
        List<String> names = Pod.names(wanted.members());
        assertThat(pods).allMatch(Pod::isReady, "ready").extracting(Pod::name).isEqualTo(names);
        assertThat(pods).extracting(Pod::image).containsOnly(Nodes.image() + ":" + wanted.tag());
        for (Pod pod : pods) {
            assertThat(client.members(pod)).as("the members of %s", pod).isEqualTo(names);
            observer.write(pod);
            // A new member decides on its origin when it meets a peer. Members of 0.5.0 do not name theirs.
            if (pods.size() > 1 && !wanted.tag().equals("0.5.0")) {
                assertThat(observer.readOrigin(pod)).as("%s names its origin", pod).isTrue();
            }
        }
        terminal.await("one term", () -> haveOneLeader(pods));
        observer.requireReady(0);
        observer.check();
        return checkWrites(pods);
    }

    /** Returns false if an election runs between the calls. */
    private boolean haveOneLeader(List<Pod> pods) throws IOException, InterruptedException {
        Set<String> terms = new HashSet<>();
        Set<String> leaders = new HashSet<>();
        for (Pod pod : pods) {
            JsonNode status = client.status(pod);
            terms.add(status.path("raftTerm").asText());
            leaders.add(status.path("leader").asText());
        }
        if (terms.size() > 1 || leaders.contains("")) {
            return false;
        }
        assertThat(leaders).as("the leaders of term %s", terms).hasSize(1);
        return true;
    }

    private int checkWrites(List<Pod> pods) throws IOException, InterruptedException {
        NavigableMap<Long, String> writes = history.writes();
        for (Pod pod : pods) {
            Map<Long, String> lost = new TreeMap<>(writes);
            client.read(pod).forEach(lost::remove);
            assertThat(lost).as("acknowledged writes that %s lacks", pod).isEmpty();
        }
        int count = writes.tailMap(checkedRevision, false).size();
        checkedRevision = writes.lastKey();
        return count;
    }

    /** All members had this revision at the last {@link #check}. */
    long checkedRevision() {
        return checkedRevision;
    }

    /** The revision of the first stored write after {@code revision}. */
    long revisionAfter(long revision) throws IOException, InterruptedException {
        return client.read(pods().getFirst()).tailMap(revision, false).firstKey();
    }

    /** Allows one new cluster, which must have all writes up to the last one that {@code pod} has acknowledged. Call this once that pod is gone. */
    void expectToContinueFrom(String pod) throws Exception {
        expectRestoreTo(history.newestOf(pod));
    }

    /** Allows one new cluster, which must have all writes up to {@code revision}. */
    void expectRestoreTo(long revision) throws Exception {
        terminal.await("the end of the old pods", () -> terminal.pods(Pod.MEMBERS).isEmpty());
        history.expectRestoreTo(revision);
        checkedRevision = revision;
    }

    @Override
    public void close() {
        observer.close();
    }
}
