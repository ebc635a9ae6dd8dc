// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.check;

import com.google.protobuf.MessageLite;
import io.jangada.api.etcd.DeleteRangeResponse;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.PutResponse;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.ResponseOp;
import io.jangada.api.etcd.TxnResponse;
import io.jangada.raft.model.ConfState;
import io.jangada.server.internal.apply.Allowance;
import io.jangada.server.internal.apply.ApplyResult;
import io.jangada.simulation.Scenario;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.Configurations;
import io.jangada.simulation.internal.seed.Chance;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Gives members different amounts of memory for one entry, and checks that no committed entry needs more. A real member would run out of
 * memory at that entry, and again at every start.
 *
 * <p>The check applies to a member between the entry that publishes its limit and the entry that
 * removes the member, once the state has version 3 or later. It computes the memory needed from the
 * entry's result, and does not rely on the state machine's own figure.
 */
public final class MemoryLimits implements FurtherCheck {
    private static final int LIMITS_VERSION = 3;
    private static final int KEY_BYTES_MAX = 10;
    /**
     * Headroom that lets even the smallest limit revoke any lease in one entry. The checker cannot
     * model a revocation that is split over several entries.
     */
    private static final int SPARE_BYTES = 2_000;
    private static final int LARGEST_IN_SMALLEST = 3;
    private static final long NEVER = Long.MAX_VALUE;

    private final Chance chance;
    private final boolean isScarce;
    private final int bytesMin;
    private final Map<Long, Long> limits = new HashMap<>();
    /** For each member, the index of the entry that first published its limit. */
    private final Map<Long, Long> published = new HashMap<>();
    /** For each member that published a limit, the index of the entry that removed the member. */
    private final Map<Long, Long> removed = new HashMap<>();
    private long versionIndex = NEVER;

    public MemoryLimits(Scenario scenario) {
        chance = Chance.of(scenario.seed(), "memory");
        isScarce = chance.once(2);
        int keys = scenario.options().keys();
        bytesMin = (int) Allowance.deletionBytes(keys, (long) keys * KEY_BYTES_MAX) + SPARE_BYTES;
    }

    /**
     * Decides at random whether {@code member} gets a low limit. The member must be in the state's
     * member list, now or later, since the state ignores the limits of others.
     */
    public void choose(long member) {
        if (isScarce && chance.once(2)) {
            limits.put(member, (long) chance.between(bytesMin, LARGEST_IN_SMALLEST * bytesMin));
        }
    }

    /** The memory that {@code member} has for one entry. */
    public long bytes(long member) {
        return limits.getOrDefault(member, Allowance.ENTRY_BYTES_MAX);
    }

    /** Whether an entry has published the limit of {@code member}. */
    public boolean isPublished(long member) {
        return published.containsKey(member);
    }

    /** Records that the state has {@code version} from {@code index} on. */
    public void raised(long index, int version) {
        if (version >= LIMITS_VERSION) {
            versionIndex = Math.min(versionIndex, index);
        }
    }

    /** Records that the cluster has carried out {@code request} at {@code index}. */
    public void done(long index, InternalRaftRequest request) {
        if (request.hasVersionRaise()) {
            raised(index, request.getVersionRaise().getVersion());
        } else if (request.hasClusterMemberAttrSet()) {
            published.putIfAbsent(request.getClusterMemberAttrSet().getMemberID(), index);
        }
    }

    /** Records that the configuration is {@code conf} from {@code index} on. */
    @Override
    public void changed(long index, ConfState conf) {
        published.forEach((member, since) -> {
            if (index > since && !Configurations.isIn(conf, member)) {
                removed.merge(member, index, Math::min);
            }
        });
    }

    /** Checks that {@code member} had the memory for the entry at {@code index}. */
    @Override
    public void applied(long member, long index, ApplyResult result) {
        boolean isProtected = index > Math.max(versionIndex, published.getOrDefault(member, NEVER))
                && index < removed.getOrDefault(member, NEVER);
        if (isProtected && result instanceof ApplyResult.Done done
                && need(done.response()) > bytes(member)) {
            throw new BrokenPromise("no committed entry ends a member",
                    "entry " + index + " needs " + need(done.response()) + " bytes, and member "
                            + member + " has " + bytes(member));
        }
    }

    /** A lower bound for the memory that the entry with {@code response} needed. */
    private static long need(MessageLite response) {
        return switch (response) {
            case PutResponse put -> put.hasPrevKv() ? held(List.of(put.getPrevKv())) : 0;
            case RangeResponse range -> held(range.getKvsList());
            case DeleteRangeResponse deletion -> Math.max(held(deletion.getPrevKvsList()),
                    Allowance.deletionBytes(deletion.getDeleted(), 0));
            case TxnResponse txn ->
                txn.getResponsesList().stream().mapToLong(MemoryLimits::needOfPart).sum();
            default -> 0;
        };
    }

    private static long needOfPart(ResponseOp part) {
        return switch (part.getResponseCase()) {
            case RESPONSE_PUT -> need(part.getResponsePut());
            case RESPONSE_RANGE -> need(part.getResponseRange());
            case RESPONSE_DELETE_RANGE -> need(part.getResponseDeleteRange());
            case RESPONSE_TXN -> need(part.getResponseTxn());
            case RESPONSE_NOT_SET -> 0;
        };
    }

    private static long held(List<? extends MessageLite> keyValues) {
        return Allowance.bytes(keyValues.size(),
                keyValues.stream().mapToLong(MessageLite::getSerializedSize).sum());
    }
}
