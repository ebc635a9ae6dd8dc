// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.audit;

import io.jangada.api.election.CampaignRequest;
import io.jangada.api.election.LeaderRequest;
import io.jangada.api.election.ProclaimRequest;
import io.jangada.api.election.ResignRequest;
import io.jangada.api.etcd.AlarmRequest;
import io.jangada.api.etcd.AuthRoleAddRequest;
import io.jangada.api.etcd.AuthRoleDeleteRequest;
import io.jangada.api.etcd.AuthRoleGetRequest;
import io.jangada.api.etcd.AuthRoleGrantPermissionRequest;
import io.jangada.api.etcd.AuthRoleRevokePermissionRequest;
import io.jangada.api.etcd.AuthUserAddRequest;
import io.jangada.api.etcd.AuthUserChangePasswordRequest;
import io.jangada.api.etcd.AuthUserDeleteRequest;
import io.jangada.api.etcd.AuthUserGetRequest;
import io.jangada.api.etcd.AuthUserGrantRoleRequest;
import io.jangada.api.etcd.AuthUserRevokeRoleRequest;
import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.DowngradeRequest;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.LeaseKeepAliveRequest;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.api.etcd.LeaseTimeToLiveRequest;
import io.jangada.api.etcd.MemberAddRequest;
import io.jangada.api.etcd.MemberAddResponse;
import io.jangada.api.etcd.MemberPromoteRequest;
import io.jangada.api.etcd.MemberRemoveRequest;
import io.jangada.api.etcd.MemberUpdateRequest;
import io.jangada.api.etcd.MoveLeaderRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.etcd.WatchCreateRequest;
import io.jangada.api.internal.Replay;
import io.jangada.api.internal.StandbyChange;
import io.jangada.api.internal.StandbyState;
import io.jangada.api.lock.LockRequest;
import io.jangada.api.lock.UnlockRequest;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Says what a request is about. A line has only the fields that this class names, so no new field of a request can leak. Pure functions. */
final class RequestFields {
    private RequestFields() {}

    /** Adds the keys, leases and names in {@code request}, which is null if none has arrived. */
    static void add(@Nullable Object request, Outcome outcome, Fields line) {
        Object answer = outcome.answer();
        switch (request) {
            case PutRequest put -> new Operations(line).put(put);
            case DeleteRangeRequest delete -> new Operations(line).delete(delete, answer);
            case TxnRequest txn -> new Operations(line).txn(txn, answer);
            case RangeRequest range -> new Operations(line).get(range);
            case WatchCreateRequest watch -> new Operations(line).watch(watch);
            case CompactionRequest compaction ->
                line.number("compact_revision", compaction.getRevision());
            case LeaseGrantRequest grant -> {
                InternalRaftRequest entry = outcome.entry(); // The service may choose the ID.
                LeaseGrantRequest proposed = entry == null ? grant : entry.getLeaseGrant();
                line.lease(proposed.getID()).number("ttl", proposed.getTTL());
            }
            case LeaseRevokeRequest revoke -> line.lease(revoke.getID());
            case LeaseKeepAliveRequest renewal -> line.lease(renewal.getID());
            case LeaseTimeToLiveRequest question -> line.lease(question.getID());
            case StandbyChange change -> addStandby(change, answer, line);
            case null -> {
            }
            default -> {
                addQueue(request, outcome, line);
                addAuth(request, line);
                addCluster(request, answer, line);
            }
        }
    }

    /* The service chooses the key and the lease of a new place, so only its entry has them. */
    private static void addQueue(Object request, Outcome outcome, Fields line) {
        switch (request) {
            case LockRequest lock -> line.text("name", lock.getName());
            case CampaignRequest campaign -> line.text("name", campaign.getName());
            case LeaderRequest leader -> line.text("name", leader.getName());
            case ProclaimRequest proclaim -> line.text("name", proclaim.getLeader().getKey());
            case ResignRequest resign -> line.text("name", resign.getLeader().getKey());
            case UnlockRequest unlock -> new Operations(line).delete(
                    DeleteRangeRequest.newBuilder().setKey(unlock.getKey()).build(),
                    outcome.answer());
            default -> {
            }
        }
        InternalRaftRequest entry = outcome.entry();
        if (entry != null && entry.hasTxn()) {
            new Operations(line).txn(entry.getTxn(), outcome.answer());
        }
    }

    private static void addAuth(Object request, Fields line) {
        switch (request) {
            case AuthUserAddRequest add -> line.text("target_user", add.getName());
            case AuthUserGetRequest get -> line.text("target_user", get.getName());
            case AuthUserDeleteRequest delete -> line.text("target_user", delete.getName());
            case AuthUserChangePasswordRequest change -> line.text("target_user", change.getName());
            case AuthUserGrantRoleRequest grant ->
                line.text("target_user", grant.getUser()).text("role", grant.getRole());
            case AuthUserRevokeRoleRequest revoke ->
                line.text("target_user", revoke.getName()).text("role", revoke.getRole());
            case AuthRoleAddRequest add -> line.text("role", add.getName());
            case AuthRoleGetRequest get -> line.text("role", get.getRole());
            case AuthRoleDeleteRequest delete -> line.text("role", delete.getRole());
            case AuthRoleGrantPermissionRequest grant -> line.text("role", grant.getName())
                    .word("permission", grant.getPerm().getPermType())
                    .range(grant.getPerm().getKey(), grant.getPerm().getRangeEnd());
            case AuthRoleRevokePermissionRequest revoke ->
                line.text("role", revoke.getRole()).range(revoke.getKey(), revoke.getRangeEnd());
            default -> {
            }
        }
    }

    private static void addCluster(Object request, @Nullable Object answer, Fields line) {
        switch (request) {
            case MemberAddRequest add -> line
                    .member(answer instanceof MemberAddResponse added
                            ? added.getMember().getID()
                            : 0)
                    .flag("learner", add.getIsLearner())
                    .text("peer_urls", withoutPasswords(add.getPeerURLsList()));
            case MemberUpdateRequest update -> line.member(update.getID()).text("peer_urls",
                    withoutPasswords(update.getPeerURLsList()));
            case MemberRemoveRequest remove -> line.member(remove.getID());
            case MemberPromoteRequest promote -> line.member(promote.getID());
            case MoveLeaderRequest move -> line.member(move.getTargetID());
            case AlarmRequest alarm -> line.word("action", alarm.getAction())
                    .word("alarm", alarm.getAlarm()).member(alarm.getMemberID());
            case DowngradeRequest downgrade ->
                line.word("action", downgrade.getAction()).text("version", downgrade.getVersion());
            default -> {
            }
        }
    }

    private static String withoutPasswords(List<String> urls) {
        return urls.stream().map(url -> url.substring(url.lastIndexOf('@') + 1))
                .collect(Collectors.joining(","));
    }

    private static void addStandby(StandbyChange change, @Nullable Object answer, Fields line) {
        line.word("action", change.getStepCase());
        Operations operations = new Operations(line);
        Replay replay = change.getReplay();
        // A replay may stop early, and the next one repeats the rest.
        long count = answer instanceof StandbyState state && state.getRefusal().isEmpty()
                ? Math.max(0, state.getRevision() - replay.getFirst() + 1)
                : Long.MAX_VALUE;
        replay.getRevisionsList().stream().limit(count)
                .forEach(one -> operations.replayed(one.getOpsList(), one.getRevokedLease()));
        change.getLeases().getEndedList().forEach(lease -> operations.replayed(List.of(), lease));
        line.numberUnlessZero("first_revision", replay.getFirst())
                .numberUnlessZero("compact_revision", change.getCompact());
    }
}
