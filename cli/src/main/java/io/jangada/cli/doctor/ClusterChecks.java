// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.doctor;

import io.jangada.api.etcd.AlarmMember;
import io.jangada.api.etcd.AlarmType;
import io.jangada.api.etcd.Member;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.cli.doctor.Survey.Seen;
import io.jangada.cli.print.GoText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Judges a running cluster: quorum, lag, space, alarms, versions and clocks. Immutable.
 *
 * @param survey what the members have said
 */
public record ClusterChecks(Survey survey) {
    /** By default, a leader keeps so many entries for slow members. A member that is further behind needs a snapshot. */
    private static final long LAG_ENTRIES_MAX = 5_000;
    private static final int FULL_PERCENT = 80;
    /** etcd warns of a greater difference between two members. */
    private static final Duration CLOCK_DIFFERENCE_MAX = Duration.ofSeconds(1);
    private static final String FREE_SPACE = "Compact the history (jangada compaction REVISION), then"
            + " run jangada defrag --cluster; or raise --quota-backend-bytes.";

    /** The results of all checks that the survey allows. */
    public Findings findings() {
        if (survey.seen().isEmpty()) {
            return new Findings(new TreeMap<>(survey.silent()).values().stream()
                    .map(why -> Finding.problem("members", why,
                            "Check --endpoints and the flags for"
                                    + " TLS. To check a member before it starts: jangada doctor server FLAGS"))
                    .toList());
        }
        Map<String, List<String>> clusters = namesBy(
                status -> GoText.id(status.getHeader().getClusterId()));
        if (clusters.size() > 1) {
            return new Findings(List.of(Finding.problem("members",
                    "they belong to different clusters: " + clusters,
                    "Correct --endpoints. If these should be one cluster, stop the strays, empty"
                            + " their directories, and add them with jangada member add.")));
        }
        return new Findings(Stream.of(members(), quorum(), lag(), space(), alarms(), versions(),
                clocks()).flatMap(List::stream).toList());
    }

    private List<Finding> members() {
        List<Finding> found = new ArrayList<>();
        for (Member member : survey.members()) {
            String name = name(member.getID());
            if (member.getName().isEmpty()) {
                found.add(Finding.warning("members", name + " was added, but has never started",
                        "Start it, or remove it: jangada member remove " + name));
            } else if (survey.seen().stream().noneMatch(one -> one.id() == member.getID())) {
                found.add(Finding.warning("members", name + " does not answer: " + silence(member),
                        "Start it, or read its log. If its disk is lost, start it with an empty"
                                + " directory."));
            } else if (member.getIsLearner()) {
                found.add(Finding.warning("members", name + " is a learner, and does not vote",
                        "If it should vote: jangada member promote " + GoText.id(member.getID())));
            }
        }
        return Findings.or(found,
                Finding.ok("members", survey.members().size() + " of " + survey.members().size()
                        + " answer"));
    }

    private String silence(Member member) {
        return member.getClientURLsList().stream()
                .flatMap(url -> Optional.ofNullable(survey.silent().get(url)).stream()).findFirst()
                .orElse(member.getClientURLsList() + " leads to another member");
    }

    private List<Finding> quorum() {
        long voters = survey.members().stream().filter(member -> !member.getIsLearner()).count();
        if (!survey.refusal().isEmpty()) {
            return List.of(Finding.problem("quorum",
                    "a linearizable read fails: " + survey.refusal(),
                    "Start at least " + (voters / 2 + 1) + " of the " + voters
                            + " voters, and check the"
                            + " peer ports. If too many are lost, see docs/operating.md: \"After the"
                            + " loss of a majority\"."));
        }
        List<Finding> found = new ArrayList<>();
        survey.seen().stream().filter(one -> one.status().getLeader() == 0)
                .forEach(one -> found
                        .add(Finding.warning("quorum", name(one.id()) + " knows no leader",
                                "Check that it can reach the peer ports of the others.")));
        if (voters % 2 == 0) {
            found.add(evenVoters(voters));
        }
        StatusResponse newest = survey.seen().stream().map(Seen::status)
                .max(Comparator.comparingLong(StatusResponse::getRaftTerm)).orElseThrow();
        return Findings.or(found, Finding.ok("quorum",
                name(newest.getLeader()) + " leads in term " + newest.getRaftTerm()));
    }

    static Finding evenVoters(long count) {
        return Finding.warning("quorum",
                count + " voters survive no more failures than " + (count - 1),
                "Use an odd number of voters.");
    }

    /* The log grows while the members answer. So each is compared only with those that have answered before it. */
    private List<Finding> lag() {
        List<Finding> found = new ArrayList<>();
        long committed = 0;
        long most = 0;
        for (Seen one : survey.seen()) {
            committed = Math.max(committed, one.status().getRaftIndex());
            long behind = Math.max(0, committed - one.status().getRaftAppliedIndex());
            most = Math.max(most, behind);
            if (behind > LAG_ENTRIES_MAX) {
                found.add(
                        Finding.warning("lag", name(one.id()) + " is " + behind + " entries behind",
                                "If this lasts, check its disk, its processor and its network."));
            }
        }
        return Findings.or(found, Finding.ok("lag", "at most " + most + " entries"));
    }

    private List<Finding> space() {
        List<Finding> found = new ArrayList<>();
        long largest = 0;
        for (Seen one : survey.seen()) {
            long bytes = one.status().getDbSize();
            long quotaBytes = one.status().getDbSizeQuota(); // 0 from etcd before 3.6.
            largest = Math.max(largest, bytes);
            if (quotaBytes > 0 && 100.0 * bytes / quotaBytes >= FULL_PERCENT) {
                found.add(Finding.warning("space", name(one.id()) + " uses " + GoText.size(bytes)
                        + " of its quota of " + GoText.size(quotaBytes), FREE_SPACE));
            }
        }
        return Findings.or(found,
                Finding.ok("space", "the largest database has " + GoText.size(largest)));
    }

    private List<Finding> alarms() {
        return !survey.refusal().isEmpty()
                ? List.of()
                : Findings.or(survey.alarms().stream().map(this::alarm).toList(),
                        Finding.ok("alarms", "none"));
    }

    private Finding alarm(AlarmMember alarm) {
        String fact = alarm.getAlarm() + " on " + name(alarm.getMemberID());
        return alarm.getAlarm() == AlarmType.NOSPACE
                ? Finding.problem("alarms", fact + ": the cluster refuses writes",
                        FREE_SPACE + " Then run jangada alarm disarm.")
                : Finding.problem("alarms", fact + ": its data differs from the others'",
                        "Stop that member, and start it with an empty directory. Then run jangada"
                                + " alarm disarm.");
    }

    private List<Finding> versions() {
        Map<String, List<String>> versions = namesBy(StatusResponse::getVersion);
        return List.of(versions.size() == 1
                ? Finding.ok("versions",
                        "all have the API of etcd " + versions.keySet().iterator().next())
                : Finding.warning("versions", "they differ: " + versions,
                        "Finish the upgrade, one member at a time."));
    }

    private List<Finding> clocks() {
        List<Finding> found = new ArrayList<>();
        for (Seen one : survey.seen()) {
            one.ahead().filter(ahead -> ahead.abs().compareTo(CLOCK_DIFFERENCE_MAX) > 0)
                    .ifPresent(ahead -> found.add(Finding.warning("clock",
                            name(one.id()) + " is " + ahead.abs().toSeconds() + " s "
                                    + (ahead.isNegative() ? "behind" : "ahead of")
                                    + " this machine",
                            "Keep all clocks right with NTP: certificates and tokens depend on them.")));
        }
        return survey.seen().stream().allMatch(one -> one.ahead().isEmpty())
                ? List.of()
                : Findings.or(found, Finding.ok("clock", "all agree with this machine"));
    }

    private Map<String, List<String>> namesBy(Function<StatusResponse, String> property) {
        return survey.seen().stream()
                .collect(Collectors.groupingBy(one -> property.apply(one.status()),
                        TreeMap::new,
                        Collectors.mapping(one -> name(one.id()), Collectors.toList())));
    }

    /** The member's name; its ID if it has none yet. */
    private String name(long id) {
        return survey.members().stream().filter(member -> member.getID() == id).map(Member::getName)
                .filter(name -> !name.isEmpty()).findFirst().orElse(GoText.id(id));
    }
}
