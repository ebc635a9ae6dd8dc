// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.mvcc.RangeSize;
import io.jangada.mvcc.ReadView;
import io.jangada.server.internal.apply.Allowance;
import io.jangada.server.internal.apply.RangeReader;
import io.jangada.server.internal.apply.RequestRejected;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Measures the ranges of one write before it is proposed. The same pass gives the write's cost, and an upper bound for its memory. Only if
 * that bound is too high does {@link RequestAdmission} read the ranges again. Belongs to a reader thread.
 */
final class WriteSurvey {
    private static final int PAGE_KEYS = 512;
    private static final int PAGE_BYTES = 256 << 10;
    /** A seek takes about as long as this many rows. */
    private static final int SEEK_ROWS = 4;
    /** Enough for the queue of a lock with a thousand clients, which a transaction reads in both branches. */
    private static final int SHORT_ROWS_MAX = 2_048;

    private final RequestAdmission admission;
    private final ReadView view;
    private final Runnable becomeLong;
    private long measuredRows;
    private WriteCost cost = WriteCost.ofResponse(0);

    private record Size(long count, long bytes) {}

    /** {@code becomeLong} runs before each read that makes the survey a long one. It may throw, and so end the survey. */
    WriteSurvey(RequestAdmission admission, ReadView view, Runnable becomeLong) {
        this.admission = admission;
        this.view = view;
        this.becomeLong = becomeLong;
    }

    /**
     * The cost of the data in {@code held}; empty if the write is not admitted.
     *
     * @param answerBytesMax this member's memory for returned key-values
     */
    Optional<WriteCost> cost(HeldRanges held, long answerBytesMax) {
        long entryBytesMax = admission.bytesMax(view);
        long returnedBytesMax = Math.min(answerBytesMax, entryBytesMax);
        long bytes = 0;
        for (RangeRequest range : held.returned()) {
            bytes += addReturned(range, returnedBytesMax - bytes);
        }
        boolean surelyFits = bytes <= returnedBytesMax;
        for (RangeRequest range : held.deleted()) {
            bytes += addDeleted(range, entryBytesMax - bytes);
        }
        held.compared().forEach(this::addCompared);
        if (!surelyFits || bytes > entryBytesMax) {
            becomeLong.run();
            if (!admission.admits(held, view, answerBytesMax)) {
                return Optional.empty();
            }
        }
        return Optional.of(cost);
    }

    /** Returns the memory that the range needs at most, or any amount above {@code leftBytes}. So does {@link #addDeleted}. */
    private long addReturned(RangeRequest range, long leftBytes) {
        Size size = measure(range, found -> Allowance.bytes(found.count, found.bytes) > leftBytes);
        long bytes = Allowance.bytes(size.count, size.bytes);
        boolean isCut = range.getLimit() > 0 && range.getLimit() < size.count;
        cost = cost.plus(WriteCost.ofScanned(size.count, size.bytes))
                .plus(WriteCost.ofResponse(isCut ? bytes / size.count * range.getLimit() : bytes));
        return bytes;
    }

    private long addDeleted(RangeRequest range, long leftBytes) {
        Size size = measure(range,
                found -> Allowance.deletionBytes(found.count, found.bytes) > leftBytes);
        cost = cost.plus(WriteCost.ofDeleted(size.count));
        return Allowance.deletionBytes(size.count, size.bytes);
    }

    private void addCompared(RangeRequest range) {
        Size size = measure(range, found -> cost.plus(WriteCost.ofScanned(found.count, found.bytes))
                .rows() >= WriteCost.SCANNED_ROWS_MAX / 2);
        cost = cost.plus(WriteCost.ofScanned(size.count, size.bytes));
    }

    private Size measure(RangeRequest range, Predicate<Size> isEnough) {
        long fetched = RangeReader.fetched(range);
        long keysMax = fetched > 0 ? fetched : Long.MAX_VALUE;
        Size size = new Size(0, 0);
        RangeRequest rest = range;
        while (size.count < keysMax && !isEnough.test(size)) {
            RangeSize page = page(rest, Math.min(PAGE_KEYS, keysMax - size.count));
            size = new Size(size.count + page.count(), size.bytes + page.bytes());
            if (!page.hasMore()) {
                break;
            }
            rest = RangeReader.after(rest, page.last());
        }
        return size;
    }

    private RangeSize page(RangeRequest range, long keysMax) {
        if (measuredRows > SHORT_ROWS_MAX
                || (range.getRevision() > 0 && !range.getRangeEnd().isEmpty())) {
            becomeLong.run();
        }
        try {
            RangeSize page = RangeReader.measure(view, range, keysMax, PAGE_BYTES);
            measuredRows += SEEK_ROWS + WriteCost.ofScanned(page.count(), page.bytes()).rows();
            return page;
        } catch (RequestRejected _) {
            return new RangeSize(0, 0, ByteString.EMPTY, false); // The range may be in the branch that is not taken.
        }
    }
}
