// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import io.jangada.api.etcd.AlarmMember;
import io.jangada.api.etcd.AlarmRequest;
import io.jangada.api.etcd.AlarmResponse;
import io.jangada.api.etcd.AlarmType;
import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.CompactionResponse;
import io.jangada.api.etcd.CorruptCheck;
import io.jangada.api.etcd.CorruptReport;
import io.jangada.api.etcd.EmptyResponse;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.LeaseGrantResponse;
import io.jangada.api.etcd.LeaseRevokeResponse;
import io.jangada.api.etcd.RequestHeader;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.api.internal.StandbyRecord;
import io.jangada.api.internal.StandbyState;
import io.jangada.api.membership.ClusterMemberAttrSetRequest;
import io.jangada.api.membership.Member;
import io.jangada.mvcc.ApplyBatch;
import io.jangada.mvcc.CompactedException;
import io.jangada.mvcc.FutureRevisionException;
import io.jangada.mvcc.LeaseExistsException;
import io.jangada.mvcc.LeaseNotFoundException;
import io.jangada.mvcc.MvccException;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.StoreVersionException;
import io.jangada.mvcc.WriteTxn;
import io.jangada.mvcc.backend.Backend;
import io.jangada.mvcc.backend.Table;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.Command;
import io.jangada.raftnode.NewerVersionException;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.server.internal.auth.AuthOutcome;
import io.jangada.server.internal.auth.AuthStore;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.sizes.EncodedMessage;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * The replicated state machine: it applies each log entry to the store. The result depends only on the state and the entry. If an entry is
 * invalid, all members refuse it with the same error (law 9).
 *
 * <p>The entries that are applied together become one batch of the store, which also has the applied index. The apply loop calls everything
 * but the snapshots, which other threads write.
 */
public final class Applier implements StateMachine<ApplyResult> {
    /**
     * The newest version of commands and state that this program knows. A release raises it by one if it applies an entry differently, adds
     * an entry, or changes the stored state so that the release before cannot read it (ADR 11).
     */
    public static final int VERSION = 4;
    /**
     * The maximum depth of nested messages from version 2 on. Each nested transaction adds two levels. So transactions can be nested as
     * deeply as in etcd, and a thread's stack still suffices.
     */
    public static final int DEPTH_MAX = 300;
    private static final int SMALL_COMMAND_BYTES = 4 << 10;
    private static final int COMMAND_BYTES_KEPT = 128 << 10;
    /**
     * The limit for events and answers that wait in memory until their batch becomes visible. The entry that reaches it ends the batch. It
     * may differ between members, since batches change no result.
     */
    static final long HELD_BYTES_MAX = Math.min(32 << 20, EntryMemory.ofProcess() / 2);

    private final MvccStore store;
    private final List<Member> initialMembers;
    private final ApplyObserver observer;
    private final AuthStore auth;
    private final int versionMax;
    /** The current rules. An entry changes them by raising the version or changing the members. */
    private ApplyRules rules = new ApplyRules(AppliedRecord.DEFAULT_VERSION,
            Allowance.ENTRY_BYTES_MAX);
    private AppliedState applied = AppliedState.NONE;
    /** Whether a NOSPACE alarm is raised. A copy of what the store has, since each put checks it. */
    private boolean isFull;
    /** Whether a CORRUPT alarm is raised. A copy of what the store has. */
    private boolean isCorrupt;
    /** A copy of what the store has. */
    private StandbyRecord standby = StandbyRecord.getDefaultInstance();
    /**
     * Whether the current entry must be the last of its batch. A check of the members' data needs this: it hashes the state right after its
     * entry.
     */
    private boolean endsBatch;
    /** The allowance of the entry that is being applied. */
    private Allowance allowance = Allowance.unlimited();
    /** The buffer from which commands are parsed. */
    private byte[] parseBuffer = new byte[SMALL_COMMAND_BYTES];

    /**
     * A state machine on {@code store}. The caller closes the store.
     *
     * @param initialMembers the first members of a new cluster; the same list on all of them
     * @param observer learns of effects outside the store
     */
    public Applier(MvccStore store, List<Member> initialMembers, ApplyObserver observer) {
        this(store, initialMembers, observer, new AuthStore());
    }

    /**
     * A state machine whose users and roles other threads may read.
     *
     * @param auth only this machine changes it from now on
     */
    public Applier(MvccStore store, List<Member> initialMembers, ApplyObserver observer,
            AuthStore auth) {
        this(store, initialMembers, observer, auth, VERSION);
    }

    /**
     * A state machine that knows another version than {@link #VERSION}: for tests of upgrades.
     *
     * @param versionMax the newest version that it knows
     */
    public Applier(MvccStore store, List<Member> initialMembers, ApplyObserver observer,
            AuthStore auth, int versionMax) {
        this.store = store;
        this.initialMembers = List.copyOf(initialMembers);
        this.observer = observer;
        this.auth = auth;
        this.versionMax = versionMax;
    }

    /** The term, index and membership up to which the log is applied in {@code view}. */
    public static AppliedState applied(ReadView view) {
        return view.meta(AppliedRecord.NAME).map(AppliedRecord::decode).orElse(AppliedState.NONE);
    }

    /**
     * The version of the state in {@code view}; 1 until the log has set it. Members do not yet
     * propose commands that need a later version.
     */
    public static int version(ReadView view) {
        return Math.max(1, AppliedRecord.version(view));
    }

    /**
     * Throws if this program cannot read a state. Changes nothing.
     *
     * @param meta a copy of the rows of {@link Table#META}
     * @throws StoreVersionException if a later version wrote the rows in another format
     * @throws NewerVersionException if the state has a version that this program does not know
     */
    public static void check(Backend meta) {
        try (MvccStore store = MvccStore.open(meta); ReadView view = store.view()) {
            if (version(view) > VERSION) {
                throw new NewerVersionException("the database", version(view), VERSION);
            }
        }
    }

    @Override
    public boolean isPersistent() {
        return true;
    }

    @Override
    public AppliedState recover() {
        applied = store.meta(AppliedRecord.NAME).map(AppliedRecord::decode)
                .orElse(AppliedState.NONE);
        recoverFromStore();
        return applied;
    }

    private void recoverFromStore() {
        try (ReadView view = store.view()) {
            rules = rules("the database", AppliedRecord.version(view), Members.all(view));
            auth.recover(view);
            observer.alarms(cacheAlarms(Members.alarms(view)));
        }
        standby = StoredStandby.of(store);
        observer.standbyChanged();
    }

    private ApplyRules rules(String what, int version, List<Member> members) {
        if (version > versionMax) {
            throw new NewerVersionException(what, version, versionMax);
        }
        return new ApplyRules(version, EntryMemory.ofSmallest(members, version));
    }

    private void membersChanged(ApplyBatch batch) {
        rules = rules("the database", rules.version(), Members.all(batch));
    }

    private List<AlarmMember> cacheAlarms(List<AlarmMember> raised) {
        isFull = raised.stream().anyMatch(alarm -> alarm.getAlarm() == AlarmType.NOSPACE);
        isCorrupt = raised.stream().anyMatch(alarm -> alarm.getAlarm() == AlarmType.CORRUPT);
        return raised;
    }

    @Override
    public void initialize(AppliedState first) {
        commit(batch -> {
            initialMembers.forEach(member -> Members.put(batch, member));
            membersChanged(batch);
            return first;
        });
    }

    @Override
    public List<ApplyResult> apply(List<Command> commands) {
        List<ApplyResult> results = new ArrayList<>(commands.size());
        List<Runnable> effects = new ArrayList<>();
        commit(batch -> {
            long answerBytes = 0;
            endsBatch = false;
            while (results.size() < commands.size() && !endsBatch) {
                ApplyResult result = apply(batch, commands.get(results.size()), effects);
                results.add(result);
                answerBytes += result.bytes() + allowance.takenBytes();
                endsBatch |= batch.eventBytes() + answerBytes >= HELD_BYTES_MAX;
            }
            return new AppliedState(commands.get(results.size() - 1).id(), applied.confState());
        });
        effects.forEach(Runnable::run);
        return results;
    }

    /** Commits one batch with the writes of {@code changes}, and with the applied state that it returns. */
    private void commit(Function<ApplyBatch, AppliedState> changes) {
        ApplyBatch batch = store.beginBatch();
        AppliedState state;
        try {
            state = changes.apply(batch);
        } catch (RuntimeException stops) {
            batch.abort(); // An open batch keeps the database open, and this process could not start the member again.
            throw stops;
        }
        batch.putMeta(AppliedRecord.NAME, AppliedRecord.encode(state, rules.version()));
        auth.publish(); // Before the commit: new data must not be readable by old permissions.
        batch.commit();
        applied = state;
    }

    private ApplyResult apply(ApplyBatch batch, Command command, List<Runnable> effects) {
        EntryId entry = command.id();
        try {
            InternalRaftRequest request = parse(command.data());
            allowance = rules.allowance(request).observedBy(observer);
            long term = request.getHeader().getTerm();
            if (term != 0 && term != entry.term()) {
                return new ApplyResult.Rejected(EtcdError.LEADER_CHANGED);
            }
            rules.refusal(auth, batch, request, entry).ifPresent(refusal -> {
                throw new RequestRejected(refusal);
            });
            if (request.hasStandby()) {
                return changeStandby(batch, entry, request, effects);
            }
            if (standby.getSource() != 0 && StandbyApplier.isWrite(request)) {
                return new ApplyResult.Rejected(EtcdError.NOT_CAPABLE);
            }
            MessageLite response = auth.apply(batch, request, entry.index(), effects)
                    .map(Applier::response)
                    .orElseGet(() -> dispatch(batch, entry,
                            request.getHeader().getFromEtcd() ? Unanswered.of(request) : request,
                            effects));
            return new ApplyResult.Done(response, batch.revision());
        } catch (RequestRejected rejected) {
            if (rejected.error() == EtcdError.REQUEST_TOO_LARGE) {
                rules.requireKnown(entry);
            }
            return new ApplyResult.Rejected(rejected.error());
        } catch (MvccException refused) {
            return new ApplyResult.Rejected(error(refused));
        } catch (InvalidProtocolBufferException _) {
            rules.requireKnown(entry); // It may exceed only version 1's nesting limit.
            allowance = Allowance.unlimited();
            return new ApplyResult.Rejected(EtcdError.NOT_CAPABLE);
        }
    }

    /* Parses from an array that is reused: from other kinds of bytes, protobuf's parser would copy each command into a new array. */
    private InternalRaftRequest parse(Bytes data) throws InvalidProtocolBufferException {
        byte[] bytes = data.size() <= COMMAND_BYTES_KEPT ? parseBuffer : new byte[data.size()];
        if (bytes.length < data.size()) {
            bytes = new byte[COMMAND_BYTES_KEPT];
            parseBuffer = bytes;
        }
        data.copyTo(bytes, 0);
        EncodedMessage<InternalRaftRequest> request = EncodedMessage.scanEntry(
                UnsafeByteOperations.unsafeWrap(bytes, 0, data.size()), rules.depthMax());
        if (request.elementsBytes() > EncodedMessage.SMALL_BYTES_MAX) {
            observer.entryHolds(request.elementsBytes());
        }
        return request.parse();
    }

    private ApplyResult changeStandby(ApplyBatch batch, EntryId entry, InternalRaftRequest request,
            List<Runnable> effects) {
        if (!rules.hasStandby()) {
            return new ApplyResult.Rejected(EtcdError.NOT_CAPABLE);
        }
        StandbyState state = new StandbyApplier(batch, standby, rules, allowance,
                call -> effects.add(() -> call.accept(observer)))
                .apply(request.getStandby(),
                        () -> auth.apply(batch, request, entry.index(), effects));
        endsBatch = !state.getRecord().equals(standby); // Reads must end before the first rows of a fill are visible.
        standby = state.getRecord();
        return new ApplyResult.Done(state, batch.revision());
    }

    private static MessageLite response(AuthOutcome outcome) {
        return switch (outcome) {
            case AuthOutcome.Done done -> done.response();
            case AuthOutcome.Refused refused -> throw new RequestRejected(refused.error());
        };
    }

    /** The error that a client gets for {@code refused}. */
    public static EtcdError error(MvccException refused) {
        return switch (refused) {
            case CompactedException _ -> EtcdError.COMPACTED;
            case FutureRevisionException _ -> EtcdError.FUTURE_REVISION;
            case LeaseNotFoundException _ -> EtcdError.LEASE_NOT_FOUND;
            case LeaseExistsException _ -> EtcdError.LEASE_EXISTS;
        };
    }

    private MessageLite dispatch(ApplyBatch batch, EntryId entry, InternalRaftRequest request,
            List<Runnable> effects) {
        if (isCorrupt && isRefusedWhenCorrupt(request)) {
            throw new RequestRejected(EtcdError.CORRUPT);
        }
        if (request.hasPut()) {
            rejectWhenFull();
            return inTxn(batch, txn -> txns(batch, txn).put(request.getPut()));
        }
        if (request.hasTxn()) {
            if (writes(request.getTxn())) {
                rejectWhenFull();
            }
            return inTxn(batch, txn -> txns(batch, txn).txn(request.getTxn()));
        }
        if (request.hasDeleteRange()) {
            return inTxn(batch, txn -> txns(batch, txn).deleteRange(request.getDeleteRange()));
        }
        if (request.hasCompaction()) {
            return compact(batch, request.getCompaction(), effects);
        }
        if (request.hasLeaseGrant()) {
            rejectWhenFull();
            return grant(batch, entry, request, effects);
        }
        if (request.hasLeaseRevoke()) {
            return revoke(batch, entry, request, effects);
        }
        if (request.hasLeaseCheckpoint() && rules.hasLeaseCheckpoints()) {
            return inTxn(batch, txn -> new LeaseApplier(txn, rules, entry).checkpoint(request));
        }
        if (request.hasAlarm()) {
            return alarm(batch, request.getAlarm(), request.getHeader(), effects);
        }
        if (request.hasCorruptCheck()) {
            return check(batch, entry.index(), request.getCorruptCheck(), effects);
        }
        if (request.hasCorruptReport()) {
            return report(batch, request.getCorruptReport(), effects);
        }
        if (request.hasClusterMemberAttrSet()) {
            ClusterMemberAttrSetRequest set = request.getClusterMemberAttrSet();
            Members.publish(batch, set.getMemberID(), set.getMemberAttributes());
            membersChanged(batch);
            if (!rules.hasQuotaGrace() && set.getMemberAttributes().getQuotaBytes() == 0) {
                batch.deleteMeta(GraceRecord.NAME); // An older release serves clients, and counts compressed bytes.
            }
            return EmptyResponse.getDefaultInstance();
        }
        if (request.hasVersionRaise()) {
            rules = rules("entry " + entry,
                    Math.max(rules.version(), request.getVersionRaise().getVersion()),
                    Members.all(batch));
            if (Members.all(batch).stream().noneMatch(Member::hasMemberAttributes)) {
                batch.putMeta(GraceRecord.NAME, GraceRecord.NONE); // The cluster is new: no member has served yet.
            }
            return EmptyResponse.getDefaultInstance();
        }
        if (request.hasQuotaGraceSet() && rules.hasQuotaGrace()) {
            batch.putMeta(GraceRecord.NAME,
                    GraceRecord.encode(request.getQuotaGraceSet().getBytes()));
            return EmptyResponse.getDefaultInstance();
        }
        throw new RequestRejected(EtcdError.NOT_CAPABLE);
    }

    /* The same requests as in etcd (applierV3Corrupt). */
    private static boolean isRefusedWhenCorrupt(InternalRaftRequest request) {
        return request.hasPut() || request.hasTxn() || request.hasDeleteRange()
                || request.hasCompaction() || request.hasLeaseGrant() || request.hasLeaseRevoke();
    }

    private TxnApplier txns(ApplyBatch batch, WriteTxn txn) {
        return new TxnApplier(txn, batch.compactRevision(), allowance);
    }

    private static <T> T inTxn(ApplyBatch batch, Function<WriteTxn, T> work) {
        WriteTxn txn = batch.begin();
        T result;
        try {
            result = work.apply(txn);
        } catch (RequestRejected | MvccException refused) {
            txn.rollback();
            throw refused;
        }
        txn.commit();
        return result;
    }

    private void rejectWhenFull() {
        if (isFull) {
            throw new RequestRejected(EtcdError.NO_SPACE);
        }
    }

    /** Whether a transaction may write a key-value, and so take space (etcd: quota cost above 0). */
    public static boolean writes(TxnRequest txn) {
        return writes(txn.getSuccessList()) || writes(txn.getFailureList());
    }

    private static boolean writes(List<RequestOp> ops) {
        return ops.stream().anyMatch(op -> op.hasRequestPut()
                || (op.hasRequestTxn() && writes(op.getRequestTxn())));
    }

    private CompactionResponse compact(ApplyBatch batch, CompactionRequest request,
            List<Runnable> effects) {
        long before = batch.compactRevision();
        batch.compact(request.getRevision());
        effects.add(() -> observer.compacted(request.getRevision(), before));
        return CompactionResponse.getDefaultInstance();
    }

    private LeaseGrantResponse grant(ApplyBatch batch, EntryId entry, InternalRaftRequest request,
            List<Runnable> effects) {
        LeaseGrantResponse granted = inTxn(batch, txn -> new LeaseApplier(txn, rules, entry)
                .grant(request.getLeaseGrant(), request.getHeader().getFromEtcd()));
        effects.add(() -> observer.leaseGranted(granted.getID(), granted.getTTL()));
        return granted;
    }

    private MessageLite revoke(ApplyBatch batch, EntryId entry, InternalRaftRequest request,
            List<Runnable> effects) {
        MessageLite result = inTxn(batch,
                txn -> new LeaseApplier(txn, rules, entry).revoke(request, allowance));
        long lease = request.getLeaseRevoke().getID();
        if (result instanceof LeaseRevokeResponse) {
            RevocationMarks.remove(batch, lease);
            effects.add(() -> observer.leaseRevoked(lease));
        } else if (rules.hasGrantIndexes()) {
            RevocationMarks.set(batch, lease, entry.index(), standby.getAttempt());
            effects.add(() -> observer.leasePartlyRevoked(lease));
        }
        return result;
    }

    private MessageLite check(ApplyBatch batch, long index, CorruptCheck check,
            List<Runnable> effects) {
        HashChecks.begin(batch, index, check);
        endsBatch = true;
        effects.add(() -> observer.checkAsked(index, check));
        return CorruptReport.newBuilder().setCheck(index).build();
    }

    /* Raises an alarm for each member whose hashes differ from those of a majority of the voters. If the members differ without a majority,
     * it raises the alarm for member ID 0, the whole cluster (etcd: CompactHashCheck). */
    private MessageLite report(ApplyBatch batch, CorruptReport report, List<Runnable> effects) {
        CorruptCheck check = HashChecks.check(batch, report)
                .filter(_ -> report.getHashesCount() <= HashChecks.HASHES_MAX)
                .orElseThrow(() -> new RequestRejected(EtcdError.NOT_CAPABLE));
        List<CorruptReport> reports = HashChecks.add(batch, report);
        if (!check.getWithoutAlarm()) {
            HashTally tally = HashTally.of(check.getSubject(), reports,
                    Set.copyOf(applied.confState().voters()));
            tally.differing().forEach(member -> Members.raise(batch, corrupt(member)));
            if (tally.isSplit()) {
                Members.raise(batch, corrupt(0));
            }
            reports.stream().filter(CorruptReport::getRebuilt)
                    .map(CorruptReport::getMemberID).filter(tally.agreeing()::contains)
                    .forEach(member -> Members.lower(batch, corrupt(member)));
            List<AlarmMember> raised = cacheAlarms(Members.alarms(batch));
            effects.add(() -> observer.alarms(raised));
        }
        effects.add(() -> observer.checkReported(report.getCheck()));
        return EmptyResponse.getDefaultInstance();
    }

    private static AlarmMember corrupt(long member) {
        return AlarmMember.newBuilder().setMemberID(member).setAlarm(AlarmType.CORRUPT).build();
    }

    private AlarmResponse alarm(ApplyBatch batch, AlarmRequest request, RequestHeader header,
            List<Runnable> effects) {
        AlarmResponse.Builder response = AlarmResponse.newBuilder();
        AlarmMember named = AlarmMember.newBuilder().setMemberID(request.getMemberID())
                .setAlarmValue(request.getAlarmValue()).build();
        switch (request.getAction()) {
            case GET -> Members.alarms(batch).stream().filter(
                    alarm -> request.getAlarm() == AlarmType.NONE
                            || alarm.getAlarm() == request.getAlarm())
                    .forEach(response::addAlarms);
            case ACTIVATE -> {
                if (isAlarm(named.getAlarm(), header)) {
                    Members.raise(batch, named);
                    response.addAlarms(named);
                }
            }
            case DEACTIVATE -> {
                if (Members.alarms(batch).contains(named)) {
                    Members.lower(batch, named);
                    response.addAlarms(named);
                }
            }
            case UNRECOGNIZED -> {
            }
        }
        List<AlarmMember> raised = cacheAlarms(Members.alarms(batch));
        effects.add(() -> observer.alarms(raised));
        return response.build();
    }

    private static boolean isAlarm(AlarmType type, RequestHeader header) {
        return switch (type) {
            case NOSPACE, CORRUPT -> true;
            case NONE -> false;
            case UNRECOGNIZED -> header.getFromEtcd(); // etcd stores alarms of any type.
        };
    }

    @Override
    public void applyConfChange(EntryId id, ConfChange change, ConfState result) {
        List<AlarmMember> raised = new ArrayList<>();
        commit(batch -> {
            MemberChanges.apply(batch, change, result);
            membersChanged(batch);
            raised.addAll(cacheAlarms(Members.alarms(batch)));
            return new AppliedState(id, result);
        });
        observer.alarms(List.copyOf(raised));
    }

    @Override
    public StateSnapshot snapshot() {
        return new StoreSnapshot(store, store.view(), applied);
    }

    @Override
    public void restore(AppliedState at, InputStream in) throws IOException {
        store.restore(in);
        recoverFromStore();
        commit(_ -> at);
        store.persist();
        observer.restored();
    }
}
