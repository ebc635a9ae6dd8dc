// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.api.etcd.TxnRequest;
import io.jangada.server.internal.apply.Allowance;
import io.jangada.server.internal.scheduler.Lane;
import java.util.List;

/**
 * An estimate of what a write costs besides the bytes of its request. It decides only how long the write waits. Immutable.
 *
 * @param rows the time to apply the write, as the number of rows that a scan reads in that time
 * @param scannedRows the work that comes from stored data, and not from the request, in the same unit
 * @param responseBytes the memory for the response, as {@link Allowance} estimates it
 */
public record WriteCost(long rows, long scannedRows, long responseBytes) {

    private static final int OPERATION_ROWS = 32;
    private static final int DELETION_ROWS = 8;
    private static final int COUNT_ROWS = 128;
    private static final int ROW_BYTES = 1 << 10;
    /** The work of this many single operations takes the whole lane of small writes. */
    private static final int LANE_OPERATIONS = 1_024;
    /** With the large writes, that stays below the 5,000 unapplied entries from which a member refuses proposals. */
    private static final int SMALL_WRITES_MAX = 4_096;
    /** About the memory of a proposal's objects. */
    private static final int PROPOSAL_BYTES = 1 << 10;
    /** Storing this much of a request takes about as long as reading a row. */
    private static final int REQUEST_BYTES_PER_ROW = 128;
    /** A write with more work is slow. */
    static final int SMALL_ROWS_MAX = 32 * OPERATION_ROWS;
    /** A write with this much work takes the whole lane of large writes. */
    static final int LANE_ROWS = 256 * OPERATION_ROWS;
    /** A few bytes can ask for any amount of work. So the writes in flight in one lane may scan only this much. */
    static final int SCANNED_ROWS_MAX = 16 * LANE_ROWS;
    private static final long SMALL_RESPONSE_BYTES_MAX = Allowance.bytes(128, Lane.SMALL_BYTES_MAX);

    /** One operation on one key. */
    public static final WriteCost ONE = new WriteCost(OPERATION_ROWS, 0, 0);

    /** The operations of {@code txn}, without the data in their ranges. */
    public static WriteCost of(TxnRequest txn) {
        return new WriteCost(rows(txn), 0, 0);
    }

    private static long rows(TxnRequest txn) {
        return Math.max((long) OPERATION_ROWS * txn.getCompareCount(),
                Math.max(rows(txn.getSuccessList()), rows(txn.getFailureList())));
    }

    private static long rows(List<RequestOp> ops) {
        long rows = 0;
        for (RequestOp op : ops) {
            RangeRequest range = op.getRequestRange();
            rows += OPERATION_ROWS;
            if (op.hasRequestTxn()) {
                rows += rows(op.getRequestTxn());
            } else if (!range.getRangeEnd().isEmpty()) {
                rows += range.getRevision() > 0 ? LANE_ROWS : COUNT_ROWS; // An older revision may step over any number of changes.
            }
        }
        return rows;
    }

    /** Reading and returning {@code count} key-values of {@code bytes} in total. */
    public static WriteCost ofReturned(long count, long bytes) {
        return ofScanned(count, bytes).plus(ofResponse(Allowance.bytes(count, bytes)));
    }

    /** Only the memory of a response. */
    public static WriteCost ofResponse(long bytes) {
        return new WriteCost(0, 0, bytes);
    }

    static WriteCost ofScanned(long count, long bytes) {
        long rows = count + bytes / ROW_BYTES;
        return new WriteCost(rows, rows, 0);
    }

    static WriteCost ofDeleted(long count) {
        return ofScanned(count * DELETION_ROWS, 0);
    }

    /** The sum of both costs. */
    public WriteCost plus(WriteCost other) {
        return new WriteCost(rows + other.rows, scannedRows + other.scannedRows,
                responseBytes + other.responseBytes);
    }

    /** Whether the write needs a turn for its response before it is proposed. */
    public boolean hasLargeResponse() {
        return responseBytes > SMALL_RESPONSE_BYTES_MAX;
    }

    /** The lane for the write, whose request has {@code requestBytes}. */
    public Lane lane(long requestBytes) {
        return requestBytes <= Lane.SMALL_BYTES_MAX && rows <= SMALL_ROWS_MAX
                ? Lane.SMALL_WRITES
                : Lane.LARGE_WRITES;
    }

    /** The write's part of its lane, which has {@code capacity}, while the work of applying it counts. */
    public long amount(long requestBytes, long capacity) {
        long laneRows = lane(requestBytes) == Lane.SMALL_WRITES
                ? LANE_OPERATIONS * OPERATION_ROWS
                : LANE_ROWS;
        long work = Math.max(rows, requestBytes / REQUEST_BYTES_PER_ROW);
        return Math.max(Math.max(requestBytes, amountInFlight(requestBytes, capacity)),
                Math.ceilDiv(capacity * Math.clamp(work, OPERATION_ROWS, laneRows), laneRows));
    }

    /** The write's part of its lane afterwards. A write may be lost on its way to the leader, so the largest ones count only half. */
    public long amountInFlight(long requestBytes, long capacity) {
        long bytesMin = lane(requestBytes) == Lane.SMALL_WRITES
                ? Math.max(capacity / SMALL_WRITES_MAX,
                        Math.min(PROPOSAL_BYTES, capacity / LANE_OPERATIONS))
                : Lane.SMALL_BYTES_MAX;
        long heldRows = rows >= LANE_ROWS ? rows : scannedRows; // Counts, older revisions and nested operations can be as slow as a scan.
        long forScans = Math.min(capacity / 2, capacity * heldRows / SCANNED_ROWS_MAX);
        return Math.max(Math.max(bytesMin, forScans),
                Math.clamp(capacity / 2, requestBytes / 2, requestBytes));
    }

}
