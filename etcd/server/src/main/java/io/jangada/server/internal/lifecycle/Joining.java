// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.jangada.network.HostPort;
import io.jangada.network.tcp.TcpInquiry;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.Roster;
import io.jangada.server.StartException;
import io.jangada.server.config.SamePlaces;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerUrl;
import io.jangada.server.internal.cluster.Origin;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.ports.PeerInquiry;
import io.jangada.server.internal.ports.PeerSchemes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * Finds out the ID of a member that was added to an existing cluster. It asks the members in {@code --initial-cluster}, on their peer
 * ports, for the cluster's ID, origin and members, and looks for its own peer URLs. Before a member founds a new cluster, it asks the others
 * whether they already belong to one. For the starting thread.
 */
final class Joining {
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final ServerConfig config;
    private final PeerInquiry inquiry;
    private final Patience patience;

    /**
     * How long to wait.
     *
     * @param member for a member that knows this one
     * @param answer for each round of answers
     */
    record Patience(Duration member, Duration answer) {
        static final Patience DEFAULT = new Patience(Duration.ofSeconds(10), Duration.ofSeconds(5));
        static final Patience ONE_ROUND = new Patience(Duration.ZERO, DEFAULT.answer());
    }

    /** What the member at {@code from} says of its cluster. */
    private record Answer(HostPort from, Roster roster, Origin origin) {
        boolean hasClusterOf(Answer other) {
            return roster.clusterId() == other.roster.clusterId()
                    && origin.union(other.origin).isPresent();
        }
    }

    Joining(ServerConfig config, PeerInquiry inquiry, Patience patience) {
        this.config = config;
        this.inquiry = inquiry;
        this.patience = patience;
    }

    /** Throws if the configuration names no other member. */
    void check() throws StartException {
        if (others().isEmpty()) {
            throw new StartException("--initial-cluster-state is existing, but --initial-cluster"
                    + " names no other member to ask: add a running member of the cluster to that flag");
        }
    }

    /** Asks all members, and repeats that for a while: they may not know yet that this one was added. */
    DataDirectory.Identity identity() throws StartException {
        check();
        long end = System.nanoTime() + patience.member().toNanos();
        while (true) {
            StringBuilder failures = new StringBuilder();
            Map<HostPort, DataDirectory.Identity> found = new LinkedHashMap<>();
            List<Answer> answers = askAll(failures);
            for (Answer answer : answers) {
                identity(answer.roster()).ifPresentOrElse(
                        identity -> found.put(answer.from(), identity.with(answer.origin())),
                        () -> failures.append(' ').append(answer.from())
                                .append(" knows no member at ")
                                .append(config.initialAdvertisePeerUrls()).append(';'));
            }
            boolean isLastRound = System.nanoTime() - end > 0;
            List<HostPort> outvoted = answers.stream()
                    .filter(answer -> found.containsKey(answer.from())
                            && !isConfirmed(answer, answers, found, isLastRound))
                    .map(Answer::from).toList();
            for (HostPort from : outvoted) {
                found.remove(from);
                failures.append(' ').append(from)
                        .append(" reports an ID for this member, but the others disagree with that ID;");
            }
            if (!found.isEmpty()) {
                return ofMostMembers(found);
            }
            if (isLastRound) {
                throw new StartException("cannot join:" + failures
                        + " check that the other members are reachable,"
                        + " and that the cluster's member list has this member's peer URLs");
            }
            pause();
        }
    }

    /* A member that lags, or replays its log, may still list a removed member at this address. A directory with that ID could never join.
     * So most answers from the same cluster must name the ID. In the end half of them suffice, if the rest have not heard of any. */
    private static boolean isConfirmed(Answer answer, List<Answer> answers,
            Map<HostPort, DataDirectory.Identity> found, boolean isLastRound) {
        List<HostPort> cluster = answers.stream().filter(answer::hasClusterOf).map(Answer::from)
                .toList();
        List<Long> named = cluster.stream().flatMap(from -> Stream.ofNullable(found.get(from)))
                .map(DataDirectory.Identity::memberId).toList();
        int count = Collections.frequency(named,
                Objects.requireNonNull(found.get(answer.from())).memberId());
        return count * 2 > cluster.size()
                || (isLastRound && count * 2 == cluster.size() && count == named.size());
    }

    /**
     * Returns {@code first} with the origin of the members that already run. Asks all members once; those that have not started yet do not
     * answer.
     *
     * @throws StartException if another member belongs to a cluster with another ID. In that case the cluster exists, perhaps with changed
     *     members, and this member may be one that lost its data
     */
    DataDirectory.Identity founder(DataDirectory.Identity first) throws StartException {
        Map<HostPort, DataDirectory.Identity> found = new LinkedHashMap<>();
        for (Answer answer : askAll(new StringBuilder())) {
            if (answer.roster().clusterId() != first.clusterId()) {
                throw new StartException("the member at " + answer.from()
                        + " belongs to cluster " + Long.toHexString(answer.roster().clusterId())
                        + ", not to the new one of --initial-cluster and --initial-cluster-token. Those flags"
                        + " would create a separate cluster. To join the running cluster instead (also after this"
                        + " member lost its data), start with"
                        + " --initial-cluster-state existing");
            }
            if (!answer.origin().isUndecided()) {
                found.put(answer.from(), first.with(answer.origin()));
            }
        }
        return found.isEmpty() ? first.with(Origin.UNDECIDED) : ofMostMembers(found);
    }

    /* After a restore, an old member may still run beside the new ones. If as many members say one thing as another, only the operator
     * knows which cluster is wanted. */
    private static DataDirectory.Identity ofMostMembers(Map<HostPort, DataDirectory.Identity> found)
            throws StartException {
        Collection<DataDirectory.Identity> all = found.values();
        DataDirectory.Identity best = Collections.max(all,
                Comparator.comparingInt(one -> agreeing(one, all).size()));
        List<DataDirectory.Identity> most = agreeing(best, all);
        if (all.stream().anyMatch(
                one -> !most.contains(one) && agreeing(one, all).size() == most.size())) {
            StringJoiner sides = new StringJoiner("; ");
            found.forEach((at, one) -> sides.add("the cluster at " + at + " has the ID "
                    + Long.toHexString(one.clusterId()) + " and was " + one.origin()));
            throw new StartException("cannot join, since the other members belong to different"
                    + " clusters or restores: their data does not have the same origin. Stop the members that have"
                    + " the wrong data (" + sides + ")");
        }
        return best.with(most.stream().map(DataDirectory.Identity::origin).reduce(best.origin(),
                (sum, next) -> sum.union(next).orElse(sum)));
    }

    private static List<DataDirectory.Identity> agreeing(DataDirectory.Identity one,
            Collection<DataDirectory.Identity> all) {
        return all.stream().filter(other -> other.clusterId() == one.clusterId()
                && other.origin().union(one.origin()).isPresent()).toList();
    }

    /** Asks all other members at the same time. Appends to {@code failures} why the others gave no answer. */
    private List<Answer> askAll(StringBuilder failures) throws StartException {
        Map<HostPort, CompletableFuture<TcpInquiry.Reply>> replies = new LinkedHashMap<>();
        for (HostPort other : others()) {
            /* Each member has its own thread, since the look-up of a name may take longer than the question. */
            replies.put(other, CompletableFuture
                    .supplyAsync(() -> inquiry.ask(other, isTls(other)).join(),
                            task -> Thread.ofPlatform().daemon().name("ask-" + other).start(task))
                    .orTimeout(patience.answer().toMillis(), TimeUnit.MILLISECONDS));
        }
        List<Answer> answers = new ArrayList<>();
        for (var reply : replies.entrySet()) {
            answer(reply.getKey(), reply.getValue(), failures).ifPresent(answers::add);
        }
        return answers;
    }

    private List<HostPort> others() {
        return config.initialCluster().entrySet().stream()
                .filter(member -> !member.getKey().equals(config.name()))
                .flatMap(member -> member.getValue().stream()).map(ServerUrl::address).distinct()
                .toList();
    }

    private Optional<Answer> answer(HostPort other, CompletableFuture<TcpInquiry.Reply> asked,
            StringBuilder failures) throws StartException {
        try {
            TcpInquiry.Reply reply = asked.get();
            Optional<Answer> answer = Roster.decode(reply.answer()).flatMap(roster -> Origin
                    .decode(reply.credential()).map(origin -> new Answer(other, roster, origin)));
            if (answer.isEmpty()) {
                failures.append(' ').append(other).append(" responded in an unknown format;");
            }
            return answer;
        } catch (ExecutionException failed) {
            Throwable cause = failed.getCause() == null ? failed : failed.getCause();
            failures.append(' ').append(other).append(": ")
                    .append(cause instanceof TimeoutException
                            ? "no response within " + patience.answer().toMillis() + " ms"
                            : cause.getMessage())
                    .append(';');
            return Optional.empty();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new StartException("interrupted while contacting the other members", stopped);
        }
    }

    private Optional<DataDirectory.Identity> identity(Roster roster) {
        Map<List<HostPort>, String> names = new HashMap<>();
        config.initialCluster().forEach((name, urls) -> names.put(addresses(urls), name));
        List<HostPort> own = addresses(config.initialAdvertisePeerUrls());
        Map<Long, List<String>> urls = new TreeMap<>();
        Map<Long, String> named = new TreeMap<>();
        long self = 0;
        for (Member member : roster.members()) {
            List<HostPort> at = member.addresses();
            self = self == 0 && SamePlaces.lead(at, own, Duration.ZERO) ? member.id() : self;
            urls.put(member.id(),
                    at.stream().map(one -> ServerUrl.text(one, isTls(one))).toList());
            named.put(member.id(), names.entrySet().stream()
                    .filter(one -> SamePlaces.lead(at, one.getKey(), Duration.ZERO))
                    .map(Map.Entry::getValue).findFirst().orElse(""));
        }
        return self == 0
                ? Optional.empty()
                : Optional.of(new DataDirectory.Identity(roster.clusterId(), self, urls, named));
    }

    /* A roster has no schemes, so they come from --initial-cluster. An address that is not there gets TLS if any URL has it. */
    private boolean isTls(HostPort address) {
        List<ServerUrl> all = config.initialCluster().values().stream().flatMap(List::stream)
                .toList();
        List<ServerUrl> its = all.stream().filter(url -> url.address().equals(address)).toList();
        return (its.isEmpty() ? all : its).stream().anyMatch(ServerUrl::isTls)
                || PeerSchemes.overrules(config, all.stream().map(ServerUrl::text).toList());
    }

    private static List<HostPort> addresses(List<ServerUrl> urls) {
        return urls.stream().map(ServerUrl::address).toList();
    }

    private static void pause() throws StartException {
        try {
            new CompletableFuture<Void>()
                    .completeOnTimeout(null, PAUSE.toMillis(), TimeUnit.MILLISECONDS).get();
        } catch (InterruptedException | ExecutionException stopped) {
            throw new StartException("interrupted while contacting the other members", stopped);
        }
    }
}
