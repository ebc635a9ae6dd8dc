// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import io.jangada.mvcc.ReadView;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.raftnode.status.internal.MemberProblem.FoundersMissing;
import io.jangada.server.config.ServerUrl;
import io.jangada.server.internal.apply.Members;
import io.jangada.server.internal.member.LocalMember;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The voters that a member on a new data directory waits for. Immutable.
 *
 * <p>{@code --bootstrap-with-majority} ends that wait. Its value is the directory's random ID, so a flag that stays in a unit file does
 * nothing for the empty directory that the member finds when its volume is not mounted.
 *
 * @param names each with its peer URLs, if the member knows them
 * @param directory the ID of this member's data directory
 */
public record MissingFounders(List<String> names, String directory) {
    static final MissingFounders NONE = new MissingFounders(List.of(), "");
    private static final Logger LOGGER = LoggerFactory.getLogger(MissingFounders.class);
    /** Members that start together have responded by then. */
    private static final long WARN_NANOS = Duration.ofSeconds(10).toNanos();

    /** Copies the list. */
    public MissingFounders {
        names = List.copyOf(names);
    }

    /** The voters that {@code member} waits for now. Reads the store if there are any. Any thread. */
    public static MissingFounders of(LocalMember member) {
        GroupInternals group = GroupInternals.of(member.node());
        List<Long> ids = group.facts(FoundersMissing.class)
                .flatMap(missing -> missing.voters().stream()).toList();
        return ids.isEmpty()
                ? NONE
                : new MissingFounders(ids.stream().map(id -> name(member, id)).toList(),
                        directory(group));
    }

    private static String directory(GroupInternals group) {
        return HexFormat.of().toHexDigits(group.directoryId());
    }

    /* A member that has never started has published no name. */
    private static String name(LocalMember member, long id) {
        List<String> urls;
        try (ReadView view = member.store().view()) {
            urls = Members.find(view, id)
                    .<List<String>>map(one -> one.getRaftAttributes().getPeerUrlsList())
                    .orElse(List.of());
        }
        String name = member.config().initialCluster().entrySet().stream()
                .filter(one -> one.getValue().stream().map(ServerUrl::text)
                        .anyMatch(urls::contains))
                .map(Map.Entry::getKey).findFirst().orElseGet(() -> member.name(id));
        return urls.isEmpty() ? name : name + " (" + String.join(",", urls) + ")";
    }

    /** Ends the wait of {@code member} if its directory is among the {@code waived} ones. Otherwise logs a wait that lasts. Any thread. */
    public static void watch(LocalMember member, Set<String> waived) {
        GroupInternals group = GroupInternals.of(member.node());
        group.omitDeclareNewAdvice();
        if (waived.contains(directory(group))) {
            LOGGER.info(
                    "--bootstrap-with-majority names this data directory, so the member does not wait for"
                            + " all initial members");
            group.waiveMissingFounders();
        } else {
            member.loop().schedule(() -> of(member).warn(), WARN_NANOS);
        }
    }

    private void warn() {
        if (!names.isEmpty()) {
            LOGGER.warn("a first start needs all members missing=\"{}\" hint=\"{}\"",
                    String.join(", ", names), advice());
        }
    }

    /** The finding for the member {@code name}; empty if it waits for nobody. */
    public Optional<Finding> judge(String name) {
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of(Finding.problem(Check.VOTE, name
                        + " has a new data directory, and does not vote until it has heard from "
                        + String.join(", ", names), advice()));
    }

    private String advice() {
        return "Start the missing members with --initial-cluster-state new, and check that their peer ports are"
                + " reachable. If this member has run before, stop it, and mount its data volume. Only if it has never had other data, you can do"
                + " without them: restart it with --bootstrap-with-majority=" + directory;
    }
}
