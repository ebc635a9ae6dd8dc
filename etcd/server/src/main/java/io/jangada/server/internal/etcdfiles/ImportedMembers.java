// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import io.jangada.api.membership.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the members that a stopped etcd had at the index of its database. It takes them from the source that this version of etcd uses:
 *
 * <ul>
 * <li>etcd 3.5 takes everything from {@linkplain MemberReplay its snapshot and its log} (etcd: RaftCluster.Recover). It does not use the
 * member records in its database, so they can be wrong for years. From 3.5.1 to 3.5.19 it never updates a record, and a restore by 3.4
 * leaves the old cluster's records.
 * <li>etcd 3.6 takes Raft's voters and learners from the same source, but URLs, names and removed IDs from the records.
 * <li>etcd 3.7 takes everything from the records (etcd: buildConfStateFromV3store).
 * </ul>
 *
 * <p>The database also has a copy of Raft's ConfState, which serves as a check. It also decides whether etcd has promoted an
 * {@linkplain KnownMembers updated learner}. For one thread, which it blocks.
 */
public final class ImportedMembers {
    private static final Logger LOGGER = LoggerFactory.getLogger(ImportedMembers.class);

    private final StoredCluster recorded;
    private final EtcdMeta meta;

    private ImportedMembers(StoredCluster recorded, EtcdMeta meta) {
        this.recorded = recorded;
        this.meta = meta;
    }

    /**
     * The members and the removed IDs. Changes no file.
     *
     * @param recorded the records in the file {@code database}
     * @throws UnknownMembersException if the sources disagree, and nothing shows which one is right
     */
    public static KnownMembers read(StoredCluster recorded, Path database, Path walDir)
            throws IOException, UnknownMembersException {
        EtcdMeta meta = EtcdMeta.read(database);
        if (!meta.hasVersion("3.5") && !meta.hasVersion("3.6")) {
            return new KnownMembers(recorded);
        }
        KnownMembers snapshot = EtcdSnapFiles.newest(Objects.requireNonNull(database.getParent()),
                recorded.applied().index());
        ImportedMembers sources = new ImportedMembers(recorded, meta);
        try {
            return sources.fromReplay(MemberReplay.run(snapshot, walDir, recorded, meta));
        } catch (SnapshotRefusedException unreadable) {
            return sources.fromRecords("a snapshot file or the log after it is missing or corrupt ("
                    + unreadable.getMessage() + ")");
        }
    }

    private KnownMembers fromReplay(MemberReplay replay) throws UnknownMembersException {
        StoredCluster replayed = replay.known().cluster();
        Roles roles = Roles.of(replayed.members());
        if (!replay.isSnapshotCurrent()) {
            checkConfState(replay, roles);
        }
        List<Member> members = new ArrayList<>();
        for (Member member : replayed.members()) {
            members.add(completed(member));
        }
        if (!describe(members).equals(describe(recorded.members()))) {
            if (!replay.isComplete()) {
                throw shortLog(describe(members) + ", but etcd's database lists "
                        + describe(recorded.members()));
            }
            LOGGER.info("ignored outdated member records in etcd's database members={} records={}",
                    describe(members), describe(recorded.members()));
        }
        Set<Long> removed = new HashSet<>(
                (meta.hasVersion("3.5") ? replayed : recorded).removed());
        removed.removeIf(roles::contains);
        return new KnownMembers(new StoredCluster(members, removed, recorded.applied()),
                replay.known().updatedLearners());
    }

    private void checkConfState(MemberReplay replay, Roles replayed)
            throws UnknownMembersException {
        Roles copy = meta.confState().orElse(replayed);
        if (!copy.equals(replayed)) {
            String conflict = replayed + ", but etcd's database lists " + copy;
            throw replay.isComplete()
                    ? new UnknownMembersException(
                            "according to etcd's log, the members are " + conflict)
                    : shortLog(conflict);
        }
    }

    private UnknownMembersException shortLog(String conflict) {
        return new UnknownMembersException.ShortLog(
                "etcd's log ends before the applied index " + recorded.applied().index()
                        + ", and its member list is inconsistent: the log has " + conflict);
    }

    private Member completed(Member replayed) throws UnknownMembersException {
        Member record = recorded.members().stream().filter(one -> one.getID() == replayed.getID())
                .findAny().orElse(replayed);
        Member.Builder member = (meta.hasVersion("3.5") ? replayed : record).toBuilder();
        member.getRaftAttributesBuilder().setIsLearner(replayed.getRaftAttributes().getIsLearner());
        if (member.getMemberAttributes().getName().isEmpty()) { // The v2 store has no name until the member has started.
            member.setMemberAttributes(record.getMemberAttributes());
        }
        if (member.getRaftAttributes().getPeerUrlsCount() == 0) {
            throw new UnknownMembersException(
                    "etcd's data has no peer URL for member " + Long.toHexString(member.getID()));
        }
        return member.build();
    }

    private KnownMembers fromRecords(String why) throws UnknownMembersException {
        Roles roles = Roles.of(recorded.members());
        if (!meta.confState().equals(Optional.of(roles))) {
            throw new UnknownMembersException(
                    why + ". etcd's database lists the " + roles
                            + ", but no stored Raft configuration confirms that list, so the import cannot rely on it");
        }
        LOGGER.warn(
                "imported the member list from etcd's database, because {}: check the peer URLs, which may be"
                        + " outdated members={}",
                why, describe(recorded.members()));
        return new KnownMembers(recorded, roles.learners()); // The lost files may have had an update of any learner.
    }

    private static List<String> describe(List<Member> members) {
        return members.stream()
                .map(one -> (one.getRaftAttributes().getIsLearner() ? "learner " : "voter ")
                        + Long.toHexString(one.getID()) + " at "
                        + String.join(",", one.getRaftAttributes().getPeerUrlsList()))
                .toList();
    }
}
