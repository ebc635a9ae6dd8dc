// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.doctor;

import io.jangada.api.etcd.Member;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.cli.doctor.Survey.Seen;
import io.jangada.cli.doctor.Survey.Silent;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.health.Check;
import io.jangada.server.internal.health.LagFindings;
import io.jangada.server.internal.health.QuorumFindings;
import io.jangada.server.internal.health.Report;
import io.jangada.server.internal.health.StoreFacts;
import io.jangada.toolclient.output.GoText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reports on a running cluster. It shows each member's judgement of itself, and adds what only a client can see: who answers, whether a read
 * and a write pass, and whether clusters, origins, leaders, API versions and clocks agree. To a member that does not judge itself, it applies the members' own
 * rules, as far as a status has the facts. Immutable.
 *
 * @param survey what the members have said
 */
public record ClusterChecks(Survey survey) {
    /** etcd warns of a greater difference between two members. */
    private static final Duration CLOCK_DIFFERENCE_MAX = Duration.ofSeconds(1);
    private static final String CLOCK = "clock";
    private static final List<String> ORDER = Stream
            .concat(Stream.of(Check.values()).map(Check::label), Stream.of(CLOCK)).toList();
    /** The good news for the checks that need the judgement of each member. */
    private static final Map<Check, String> JUDGED_WELL = Map.of(
            Check.PEERS, "no member reports a failed peer connection",
            Check.DISK, "all members have enough free disk space",
            Check.FSYNC, "no fsync was slow in the last minute",
            Check.PAUSES, "no member's process paused in the last minute");

    /** The results of all checks that the survey allows. */
    public Findings findings() {
        Map<String, List<String>> clusters = namesBy(
                status -> GoText.id(status.getHeader().getClusterId()));
        if (clusters.size() > 1) {
            return new Findings(List.of(Finding.problem("members",
                    "the members belong to different clusters: " + clusters,
                    "Correct --endpoints. If these should be one cluster, save a backup of each, and find out which"
                            + " one has your data. Then stop the members of the other clusters, move their data"
                            + " directories away, and add them"
                            + " with jangada member add.")));
        }
        List<Finding> split = splitBrain();
        return new Findings(split.isEmpty() ? ofOneCluster() : withOtherProblems(split));
    }

    /** One finding for each leader too many, and one for the origins. */
    private List<Finding> splitBrain() {
        Map<Long, Finding> byLeader = new TreeMap<>();
        survey.disputes().stream().filter(Dispute::isProven).forEach(
                one -> byLeader.putIfAbsent(one.behind().status().getLeader(), one.finding()));
        return Stream.concat(byLeader.values().stream(), Sides.twoOrigins(survey).stream())
                .toList();
    }

    /* Good news and warnings assume one cluster. Their advice could reconnect or empty a member before the operator has chosen a side. */
    private List<Finding> withOtherProblems(List<Finding> split) {
        Predicate<Finding> isOfOrigin = one -> one.check().equals(Check.ORIGIN.label());
        List<Finding> others = new ArrayList<>(judgements());
        others.removeIf(one -> one.level() != Finding.Level.PROBLEM);
        if (split.stream().anyMatch(isOfOrigin)) {
            others.removeIf(isOfOrigin);
        }
        return Stream.concat(split.stream(), others.stream()).distinct().toList();
    }

    private List<Finding> ofOneCluster() {
        List<Finding> found = new ArrayList<>(survey.members().isEmpty() ? endpoints() : members());
        found.addAll(service());
        survey.disputes().forEach(dispute -> found.add(dispute.finding()));
        found.addAll(standby());
        found.addAll(judgements());
        found.addAll(byStatus());
        found.addAll(versions());
        found.addAll(clocks());
        Set<String> checked = found.stream().map(Finding::check).collect(Collectors.toSet());
        goodNews().stream().filter(one -> !checked.contains(one.check())).forEach(found::add);
        found.addAll(unjudged());
        return found.stream().distinct().sorted(Comparator
                .comparingInt(one -> ORDER.contains(one.check())
                        ? ORDER.indexOf(one.check())
                        : ORDER.size()))
                .toList();
    }

    private List<Finding> judgements() {
        return reports().stream().flatMap(report -> report.findings().stream()).map(Finding::of)
                .toList();
    }

    /* No member warns of this, or the alert on warnings would fire for each healthy standby. */
    private List<Finding> standby() {
        return survey.source() == 0
                ? List.of()
                : List.of(Finding.warning(Check.STANDBY.label(),
                        "the cluster is a standby of cluster " + GoText.id(survey.source())
                                + ", and refuses all writes",
                        "Send writes to that cluster. To make this cluster the writable one instead, run: jangada"
                                + " migrate switch"));
    }

    private List<Report> reports() {
        return Stream.concat(survey.seen().stream().map(Seen::report),
                new TreeMap<>(survey.silent()).values().stream().map(Silent::report))
                .flatMap(Optional::stream).toList();
    }

    /** Without a membership, only the endpoints can be named. */
    private List<Finding> endpoints() {
        List<Finding> found = new ArrayList<>();
        for (Silent one : new TreeMap<>(survey.silent()).values()) {
            if (one.isConnected()) {
                found.add(Finding.problem("members", one.why(),
                        "The member is running, but did not return its status. If authentication is enabled, pass"
                                + " --user or --cert. A password login works only while a majority of the members"
                                + " is running and has free disk space."));
            } else if (one.report().isPresent()) {
                found.add(Finding.problem("members",
                        "the member does not serve clients yet: " + one.why(),
                        "The member is waiting for a leader or catching up. Check that a majority of the members is running."));
            } else {
                found.add(
                        Finding.problem("members", one.why(),
                                "Check --endpoints and the TLS flags. To check a"
                                        + " member before it starts: jangada doctor server FLAGS"));
            }
        }
        if (!survey.seen().isEmpty()) {
            found.add(Finding.warning("members", "no reachable member returned the member list",
                    "Learners do not serve the member list. Add a voter to --endpoints."));
        }
        return found;
    }

    private List<Finding> members() {
        List<Finding> absent = survey.members().stream()
                .filter(member -> survey.seen().stream()
                        .noneMatch(one -> one.id() == member.getID()))
                .map(this::absent).toList();
        return absent.isEmpty() ? strangers() : absent;
    }

    /* All members answer, so a silent endpoint may belong to the other side of a split brain. */
    private List<Finding> strangers() {
        Map<String, Silent> unlisted = new TreeMap<>(survey.silent());
        survey.members().forEach(member -> member.getClientURLsList().forEach(unlisted::remove));
        return unlisted.values().stream().map(one -> Finding.warning("members",
                "an endpoint that is not in the member list does not answer: " + one.why(),
                "Correct --endpoints. If a former member ran at that address, make sure that it has stopped."))
                .toList();
    }

    /* Without a majority, the absent member may have the only copy of the latest writes. So only a cluster that serves can spare it. */
    private Finding absent(Member member) {
        String name = name(member.getID());
        boolean isSpare = serves();
        Optional<Silent> silent = member.getClientURLsList().stream()
                .flatMap(url -> Optional.ofNullable(survey.silent().get(url)).stream()).findFirst();
        String why = silent.map(Silent::why)
                .orElse(member.getClientURLsList() + " is the address of a different member");
        if (reports().stream().anyMatch(report -> report.member() == member.getID())
                || silent.filter(Silent::isConnected).isPresent()) {
            return Finding.warning("members",
                    name + " is running, but does not serve doctor's requests"
                            + silent.map(one -> ": " + one.why()).orElse(" yet"),
                    "If no other finding explains this, check the member's log.");
        }
        if (member.getName().isEmpty()) {
            return isSpare
                    ? Finding.warning("members", name + " was added, but has never started",
                            "Start it, or remove it: jangada member remove " + name)
                    : Finding.warning("members",
                            name + " has not published its name and client URLs, so doctor cannot contact it",
                            "Start the member, and do not delete its data directory.");
        }
        return Finding.warning("members", name + " does not answer: " + why,
                "Start the member, or check its log. If it fails to start, run jangada doctor server FLAGS on its machine. "
                        + (isSpare
                                ? "If its disk is lost, start it with an empty data directory."
                                : "Keep its data directory, which may hold writes that no other member has."));
    }

    /** Whether a leader answers, and has had a majority for a read and a write. */
    private boolean serves() {
        return survey.refusal().isEmpty() && survey.writeRefusal().isEmpty()
                && survey.seen().stream().anyMatch(one -> one.status().getLeader() != 0);
    }

    /** What the read and the write have shown. */
    private List<Finding> service() {
        List<Finding> found = new ArrayList<>();
        long voters = survey.members().stream().filter(member -> !member.getIsLearner()).count();
        if (!survey.refusal().isEmpty()) {
            found.add(failedRead(voters));
        } else if (voters > 0 && voters % 2 == 0) {
            found.add(evenVoters(voters));
        }
        if (survey.writeRefusal().equals(EtcdError.NO_SPACE.status().getDescription())) {
            found.add(Finding.problem("disk",
                    "the cluster refuses writes, because disks are full: " + survey.writeRefusal(),
                    "Free up space on the members' disks. Writes then resume automatically."));
        } else if (!survey.writeRefusal().isEmpty()) {
            found.add(Finding.problem("quorum", "a test write failed: " + survey.writeRefusal(),
                    "Check the disks and the load of the members, and run jangada doctor again."));
        }
        return found;
    }

    private Finding failedRead(long voters) {
        String fact = "a linearizable read failed: " + survey.refusal();
        long answering = survey.seen().stream().filter(one -> !one.status().getIsLearner()).count();
        if (survey.seen().stream().anyMatch(one -> one.status().getLeader() == one.id())) {
            return Finding.problem("quorum", fact,
                    "The read failed although the cluster has a leader. Check the leader's disk and load, and run"
                            + " jangada doctor again.");
        }
        if (answering <= voters / 2) {
            return Finding.problem("quorum",
                    fact + "; no majority: " + answering + " of the " + voters
                            + " voters responded, but "
                            + (voters / 2 + 1) + " are needed",
                    QuorumFindings.WAY_OUT);
        }
        return Finding.problem("quorum",
                fact + "; no majority has elected a leader",
                QuorumFindings.WAY_OUT);
    }

    static Finding evenVoters(long count) {
        return Finding.warning("quorum",
                "a cluster of " + count + " voters tolerates no more failures than a cluster of "
                        + (count - 1),
                "Use an odd number of voters.");
    }

    /** The members' own rules, for the facts of those that do not judge themselves. */
    private List<Finding> byStatus() {
        Map<Long, String> names = survey.members().stream()
                .collect(Collectors.toMap(Member::getID, Member::getName, (first, _) -> first));
        boolean leaderJudges = survey.seen().stream()
                .anyMatch(one -> one.status().getLeader() == one.id() && one.report().isPresent());
        List<io.jangada.server.internal.health.Finding> found = new ArrayList<>();
        for (Seen one : survey.seen()) {
            StatusResponse status = one.status();
            String name = name(one.id());
            // A leader knows the lag of its followers, but not that of a member that is cut off.
            if (one.report().isEmpty() || !leaderJudges || status.getLeader() == 0) {
                LagFindings.behind(name, behind(one)).ifPresent(found::add);
            }
            if (one.report().isPresent()) {
                continue;
            }
            if (status.getLeader() == 0) {
                found.add(QuorumFindings.noLeader(name));
            }
            if (status.getIsLearner()) {
                found.add(QuorumFindings.learner(name, one.id()));
            }
            // The quota is 0 from etcd before 3.6.
            found.addAll(new StoreFacts(status.getDbSize(), status.getDbSizeQuota(),
                    survey.alarms(), names).judge(name));
        }
        return found.stream().map(Finding::of).toList();
    }

    /* The log grows while the members answer. So each is compared only with those that have answered before it. */
    private long behind(Seen member) {
        long committed = survey.seen().subList(0, survey.seen().indexOf(member) + 1).stream()
                .mapToLong(one -> one.status().getRaftIndex()).max().orElse(0);
        return Math.max(0, committed - member.status().getRaftAppliedIndex());
    }

    private List<Finding> versions() {
        Map<String, List<String>> versions = namesBy(StatusResponse::getVersion);
        return versions.size() <= 1
                ? List.of()
                : List.of(Finding.warning("versions",
                        "the members report different etcd API versions: " + versions,
                        "Finish the upgrade, one member at a time."));
    }

    private List<Finding> clocks() {
        List<Finding> found = new ArrayList<>();
        for (Seen one : survey.seen()) {
            one.ahead().filter(ahead -> ahead.abs().compareTo(CLOCK_DIFFERENCE_MAX) > 0)
                    .ifPresent(ahead -> found.add(Finding.warning(CLOCK,
                            "the clock of " + name(one.id()) + " is " + ahead.abs().toSeconds()
                                    + " s "
                                    + (ahead.isNegative() ? "behind" : "ahead of")
                                    + " this machine's clock",
                            "Synchronize all clocks with NTP, because the validity of certificates and tokens"
                                    + " depends on them.")));
        }
        return survey.seen().stream().allMatch(one -> one.ahead().isEmpty())
                ? List.of()
                : Findings.or(found,
                        Finding.ok(CLOCK, "the members' clocks agree with this machine's clock"));
    }

    private Map<String, List<String>> namesBy(Function<StatusResponse, String> property) {
        return survey.answers().stream()
                .collect(Collectors.groupingBy(one -> property.apply(one.status()),
                        TreeMap::new,
                        Collectors.mapping(one -> name(one.id()), Collectors.toList())));
    }

    /** What each check says if it has found nothing. A check that could not look says nothing. */
    private List<Finding> goodNews() {
        List<StatusResponse> all = survey.seen().stream().map(Seen::status).toList();
        if (all.isEmpty()) {
            return List.of();
        }
        StatusResponse newest = all.stream()
                .max(Comparator.comparingLong(StatusResponse::getRaftTerm)
                        .thenComparing(status -> status.getLeader() != 0))
                .orElseThrow();
        List<Finding> news = new ArrayList<>(List.of(
                Finding.ok("members",
                        survey.members().size() + " of " + survey.members().size()
                                + " members respond"),
                Finding.ok("lag",
                        "the largest lag is "
                                + survey.seen().stream().mapToLong(this::behind).max().orElse(0)
                                + " entries"),
                Finding.ok("space", "the largest database is "
                        + GoText.size(
                                all.stream().mapToLong(StatusResponse::getDbSize).max().orElse(0))),
                Finding.ok("versions",
                        "all members serve the API of etcd " + newest.getVersion())));
        if (newest.getLeader() != 0) {
            news.add(Finding.ok("quorum",
                    name(newest.getLeader()) + " is the leader in term " + newest.getRaftTerm()));
        }
        if (survey.refusal().isEmpty()) {
            news.add(Finding.ok("alarms", "none"));
        }
        if (survey.seen().size() == survey.members().size()
                && survey.seen().stream().allMatch(one -> one.report().isPresent())) {
            JUDGED_WELL.forEach((check, fact) -> news.add(Finding.ok(check.label(), fact)));
            reports().stream().flatMap(report -> report.certificates().stream())
                    .map(Report.Expiry::notAfter)
                    .min(Comparator.naturalOrder())
                    .ifPresent(first -> news
                            .add(Finding.ok("certificates",
                                    "the next certificate to expire is valid until " + first)));
        }
        return List.copyOf(news);
    }

    private List<Finding> unjudged() {
        List<String> names = survey.seen().stream().filter(one -> one.report().isEmpty())
                .map(one -> name(one.id())).sorted().toList();
        return names.isEmpty()
                ? List.of()
                : List.of(Finding.ok("scope",
                        "the disks, peer connections, process pauses and certificates of "
                                + String.join(", ", names)
                                + " were not checked, because no health report was received (etcd and early"
                                + " Jangada releases do not send one)"));
    }

    /** The member's name; its ID if it has none yet. */
    private String name(long id) {
        return survey.members().stream().filter(member -> member.getID() == id).map(Member::getName)
                .filter(name -> !name.isEmpty()).findFirst().orElse(GoText.id(id));
    }
}
